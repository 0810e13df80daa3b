@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.overview.OverviewPage.FullView view
@template.frame.layout(request = request, title = "Overview", actions = @`@template.live.state()`, content = @`
  @template.overview.state(request = request, view = view.figures(), notices = @`
    @template.overview.attention(request, view.attention())
    @if(request.caller().administrator())
      <div hidden id="pause"></div>
      <div hidden hx-get="/access/public" hx-trigger="load" hx-target="this" hx-swap="outerHTML"></div>
    @endif
    <div hidden hx-get="/quota-warnings" hx-trigger="load" hx-target="this" hx-swap="outerHTML"></div>
    @if(view.checklist().isPresent())
      @template.overview.steps(view.checklist().get())
    @endif
  `)
`)
