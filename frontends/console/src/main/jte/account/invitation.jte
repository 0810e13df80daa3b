@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.account.InvitationPages.View view
@template.account.gate(title = "Welcome", content = @`
  <div>
    <h1 class="voice">Welcome, ${view.person().fullName().orElse(view.person().name())}</h1>
    <p class="muted">Your username is <b>${view.person().name()}</b>. Choose a password.</p>
  </div>
  <form class="stack" method="post" action="/invitation" hx-post="/invitation">
    <input type="hidden" name="code" value="${view.code()}">
    <input name="name" value="${view.person().name()}" autocomplete="username" hidden>
    @template.account.newPassword(label = "Password")
    <button class="button button--primary button--large" type="submit">Set password</button>
  </form>
`)
