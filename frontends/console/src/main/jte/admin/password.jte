@import dev.millrace.console.admin.PeoplePages
@param dev.millrace.console.frame.ConsoleRequest request
@param String view
@template.frame.dialog(title = "New password for " + view, action = PeoplePages.url(view) + "/password", submit = "Set password", content = @`
  <p>The account will be signed out everywhere. Its tokens will keep working.</p>
  @template.account.newPassword(label = "New password")
`)
