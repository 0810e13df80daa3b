@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.admin.PersonForms.Invitation view
!{var link = view.link();}
@template.frame.dialog(title = "Invitation for " + link.user(), next = dev.millrace.console.admin.PeoplePages.url(link.user()), content = @`
  @if(!view.warnings().isEmpty())
    <p role="alert"><b>${view.warnings()}</b></p>
  @endif
  <p>Send this link to the person. They can use it once to choose a password, until ${request.formats().day(link.expiresMillis())}. It won’t be shown again.</p>
  @template.frame.copy(label = "Link", value = link.url())
  @template.share.localOnly(url = link.url())
`)
