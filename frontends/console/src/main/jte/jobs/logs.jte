@import dev.millrace.console.frame.Breadcrumb
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.jobs.JobLogs.Logs view
@template.frame.layout(request = request, title = view.summary().title(), above = java.util.List.of(new Breadcrumb("Jobs", "/jobs")), actions = view.summary().ended() ? null : @`@template.live.state()`, content = @`
<div class="page__body">
  <div class="stack">
    @template.jobs.tabs(request = request, summary = view.summary(), current = "log")
    @template.jobs.logged(request = request, view = view)
  </div>
</div>
`)
