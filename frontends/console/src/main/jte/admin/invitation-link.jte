@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.SignInOperations.InvitationLink view
@template.frame.dialog(title = "Invitation for " + view.user(), next = dev.millrace.console.admin.PeoplePages.url(view.user()), content = @`
  <p>Send this link to the person. They can use it once to choose a password, until ${request.formats().day(view.expiresMillis())}. It won’t be shown again.</p>
  @template.frame.copy(label = "Link", value = view.url())
  @template.share.localOnly(url = view.url())
`)
