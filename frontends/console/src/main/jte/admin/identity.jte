<%-- The card of an account's page that says who the person is, and how they sign in. --%>
@param dev.millrace.client.operation.AccountOperations.User user
@param String url
@if(user.external().isPresent())
  !{var external = user.external().get();}
  <section class="card card--padded stack" aria-labelledby="person">
    <h2 id="person">Company account</h2>
    <dl class="facts">
      <dt>Name</dt><dd>${user.fullName().orElse("Unknown")}</dd>
      <dt>Email</dt><dd>${user.email().orElse("Unknown")}</dd>
      <dt>Source</dt><dd>${external.issuer().equals("ldap") ? "LDAP directory" : external.issuer()}</dd>
    </dl>
    <p class="muted small">Mapped groups and roles are set by <a href="/people/sign-in">the company sign-in</a>. To block this person, disable the account. If you remove it, it is recreated at their next sign-in.</p>
  </section>
@else
  <form class="card card--padded stack" method="post" action="${url}/profile">
    <h2>Profile</h2>
    @template.frame.field(label = "Full name", name = "full-name", value = user.fullName().orElse(""), required = false)
    @template.frame.field(label = "Email address", name = "email", value = user.email().orElse(""), required = false, hint = "Can also be used to sign in.")
    <button class="button" type="submit">Save profile</button>
    @if(user.secondFactor())
      <button class="button" type="button" hx-get="${url}/second-factor">Turn off two-factor authentication</button>
    @endif
  </form>
@endif
