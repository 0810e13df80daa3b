@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.jobs.JobSearch view
@template.frame.layout(request = request, title = "Jobs", actions = @`
  @template.live.state()
  <a class="button" href="/rules">Rules</a>
  <a class="button" href="/sql">Query</a>
  <a class="button button--primary" href="/jobs/new">@template.frame.icon("plus")New job</a>
`, content = @`
  @template.jobs.listed(request = request, view = view)
`)
