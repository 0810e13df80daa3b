@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.share.SharePageContent.Locked view
@template.share.parcel(title = "Password required", content = @`
  <div>
    <h1 class="voice">Password required</h1>
    <p class="muted">Ask the sender for this link’s password.</p>
  </div>
  <form class="stack" method="post" action="${view.url()}">
    @if(!view.problem().isEmpty())
      <div class="notice notice--error" role="alert">
        <span class="notice__mark">@template.frame.icon("error")</span>
        <div class="notice__text"><p>${view.problem()}</p></div>
      </div>
    @endif
    @template.frame.field(label = "Password", name = "password", type = "password", autofocus = true)
    <div class="row"><button class="button button--primary button--large" type="submit">Open</button></div>
  </form>
`)
