@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.files.Folder view
@template.frame.dialog(title = "New folder", action = view.url("/new-folder"), submit = "Create folder", content = @`
  @template.frame.field(label = "Name", name = "name")
`)
