@param dev.millrace.console.frame.ConsoleRequest request
@param String view
@template.account.gate(title = "Welcome", content = @`
  <div>
    <h1 class="voice">Welcome</h1>
    <p class="muted">Create the administrator account. It has full access and can create accounts for others.</p>
  </div>
  <form class="stack" method="post" action="/first-run" hx-post="/first-run">
    <input type="hidden" name="code" value="${view}">
    @template.frame.field(label = "Username", name = "name", autocomplete = "username", autofocus = true, hint = "At least 3 characters: lowercase letters, digits and hyphens.")
    @template.account.newPassword(label = "Password")
    <button class="button button--primary button--large" type="submit">Create account</button>
  </form>
`)
