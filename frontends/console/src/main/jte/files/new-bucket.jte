@param dev.millrace.console.frame.ConsoleRequest request
@param String view
@template.frame.dialog(title = "New bucket", action = "/files", submit = "Create bucket", content = @`
  @template.frame.field(label = "Name", name = "name", hint = "3 to 63 lowercase letters, digits, hyphens and dots.")
`)
