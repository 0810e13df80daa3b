@import dev.millrace.console.frame.Breadcrumb
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.runs.RunPages.View view
@template.frame.layout(request = request, title = request.formats().name(view.run().name()), above = java.util.List.of(new Breadcrumb("Jobs", "/jobs")), actions = view.liveUrl().isEmpty() ? null : @`@template.live.state()`, content = @`
  @template.runs.state(request = request, view = view)
`)
