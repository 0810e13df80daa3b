<%-- The cards of My account for the name, the password and the second factor. --%>
@param dev.millrace.client.operation.AccountOperations.User user
@if(user.external().isPresent())
  <section class="card card--padded stack" aria-labelledby="company">
    <h2 id="company">Company account</h2>
    <p class="muted">Your name and password are managed by your organisation’s sign-in service. Change them there.</p>
  </section>
@else
  <form class="card card--padded stack" method="post" action="/account/password">
    <h2>Password</h2>
    <input name="name" value="${user.name()}" autocomplete="username" hidden>
    @template.frame.field(label = "Current password", name = "password", type = "password", autocomplete = "current-password")
    @template.account.newPassword(label = "New password")
    <button class="button button--primary" type="submit">Change password</button>
  </form>
@endif
@if(user.external().map(it -> it.issuer().equals("ldap")).orElse(true))
  <section class="card card--padded stack" aria-labelledby="factor">
    <h2 id="factor">Two-factor authentication</h2>
    @if(user.secondFactor())
      <p class="muted">Enabled. Signing in requires a code from your phone.</p>
      <button class="button" type="button" hx-get="/account/second-factor/remove">Turn off</button>
    @else
      <p class="muted">Require a code from your phone at sign-in, so that a stolen password isn’t enough.</p>
      <button class="button" type="button" hx-get="/account/second-factor">Set up</button>
    @endif
  </section>
@endif
@if(user.external().isEmpty())
  <form class="card card--padded stack" method="post" action="/account/name">
    <h2>Profile</h2>
    @template.frame.field(label = "Full name", name = "full-name", value = user.fullName().orElse(""), autocomplete = "name", required = false, hint = user.email().map(address -> "You can also sign in as " + address + ".").orElse(null))
    <button class="button" type="submit">Save name</button>
  </form>
@endif
