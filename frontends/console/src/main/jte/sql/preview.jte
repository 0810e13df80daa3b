@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.sql.QueryJob view
@if(!view.summary().ended())
  <p class="muted" hx-get="/live${view.url()}/preview" hx-trigger="every 500ms" hx-sync="this:drop" hx-target="this" hx-swap="outerHTML" hx-push-url="false">Loading rows…</p>
@elseif(view.succeeded())
  @template.sql.table(view = view)
@else
  <p class="problem job-text">${view.failure()}</p>
@endif
