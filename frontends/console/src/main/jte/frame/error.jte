@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.frame.Problem view
!{gg.jte.Content notice = @`
<div class="notice notice--error">
  <span class="notice__mark">@template.frame.icon("error")</span>
  <div class="notice__text">
    @template.frame.problem(request = request, view = view)
    @if(view.buttons().isEmpty())<div class="row"><a class="button" href="/">Go to Overview</a></div>@endif
  </div>
</div>
`;}
@if(request.signedIn())
  @template.frame.layout(request = request, title = view.heading(), content = @`<div class="page__body">${notice}</div>`)
@else
  @template.frame.document(title = view.heading(), content = @`
    <div class="public">
      <header class="brand">@template.frame.logo()</header>
      <main class="stack"><h1 class="voice">${view.heading()}</h1>${notice}</main>
    </div>
  `)
@endif
