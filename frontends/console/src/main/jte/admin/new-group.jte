@param dev.millrace.console.frame.ConsoleRequest request
@param String view
@template.frame.dialog(title = "New group", action = "/people/groups", submit = "Create group", content = @`
  @template.frame.field(label = "Name", name = "name", hint = "3 to 63 lowercase letters, digits, hyphens and dots.")
`)
