@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.admin.LoadView view
@template.frame.layout(request = request, title = "Machines", actions = @`
  @template.live.state()
`, content = @`
@template.admin.load-list(request = request, view = view)
`)
