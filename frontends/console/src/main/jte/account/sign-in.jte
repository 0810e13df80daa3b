@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.account.SignInPages.View view
@template.account.gate(title = "Sign in", content = @`
  <h1 class="voice">Sign in</h1>
  @if(view.firstRun())
    <p>There is no administrator yet. To create one, open the link that <code>millrace up</code> printed.</p>
  @endif
  @if(!view.problem().isEmpty())
    <p class="problem" role="alert">${view.problem()}</p>
  @endif
  @if(view.methods().openId().isPresent())
    <a class="button button--primary button--large" href="${dev.millrace.console.frame.Url.of("/sign-in/openid", "next", view.next())}">Sign in with ${view.methods().openId().get()}</a>
    <p class="muted small">Or with a password:</p>
  @endif
  <form class="stack" method="post" action="/sign-in" hx-post="/sign-in">
    <input type="hidden" name="next" value="${view.next()}">
    @template.frame.field(label = "Username", name = "name", autocomplete = "username", value = request.query().text("name"), autofocus = view.methods().openId().isEmpty(), hint = view.methods().ldap() ? "The username or email address that you use at work." : "You can also use your email address.")
    @template.frame.field(label = "Password", name = "password", type = "password", autocomplete = "current-password")
    <div class="stack" data-step></div>
    <button class="button ${view.methods().openId().isEmpty() ? "button--primary" : ""} button--large" type="submit">Sign in</button>
  </form>
  <p class="muted small">Forgot your password, or need an account? Contact your administrator.</p>
`)
