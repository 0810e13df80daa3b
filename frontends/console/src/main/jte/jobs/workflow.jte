@import dev.millrace.console.frame.Breadcrumb
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.jobs.WorkflowPages.View view
@template.frame.layout(request = request, title = view.run().name(), above = java.util.List.of(new Breadcrumb("Jobs", "/jobs")), actions = @`@template.live.state()`, content = @`
  @template.jobs.steps(request = request, view = view)
`)
