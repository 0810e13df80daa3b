@param dev.millrace.console.frame.Visit visit
@param dev.millrace.console.overview.OverviewPage.View view
@template.frame.layout(visit = visit, title = "Overview", actions = @`@template.live.state()`, content = @`
  @if(visit.caller().administrator())
    <div hidden hx-get="/access/public" hx-trigger="load" hx-target="this" hx-swap="outerHTML"></div>
  @endif
  <div hidden hx-get="/quota-warnings" hx-trigger="load" hx-target="this" hx-swap="outerHTML"></div>
  @template.overview.state(visit = visit, view = view)
`)
