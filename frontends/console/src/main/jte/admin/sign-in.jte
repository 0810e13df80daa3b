@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.SignInAdminOperations.SignInState view
!{var changed = view.settings().stream().filter(it -> it.changed()).map(it -> it.key()).toList();}
!{var ldap = changed.contains("ldap.url");}
!{var openId = changed.contains("oidc.issuer");}
@template.frame.layout(request = request, title = "Sign-in settings", above = java.util.List.of(new dev.millrace.console.frame.Breadcrumb("People", "/people")), content = @`
<div class="page__body sign-in-settings">
  <p class="status-line">${ldap || openId ? "People sign in with their company accounts." : "People sign in with local accounts."} <span>Local accounts work even while the company’s servers are down.</span></p>
  @if(!view.problems().isEmpty())
    <div class="notice notice--warn">
      <span class="notice__mark">@template.frame.icon("warning")</span>
      <div class="notice__text findings">
        <h2>People who have left may keep their access</h2>
        @for(var problem : view.problems())
          <p>${problem}.</p>
        @endfor
        <p>Last check: ${view.checkedMillis().map(request.formats()::time).orElse("")}</p>
      </div>
    </div>
  @endif
  <form class="card card--padded stack" method="post" action="/people/sign-in">
    <h2>Two-factor authentication and sessions</h2>
    @template.admin.signInFields(state = view, prefix = "sign-in.")
    <div class="row"><button class="button button--primary" type="submit">Save</button></div>
  </form>
  <details class="card card--padded" id="ldap" open="${ldap}">
    <summary class="row"><h2>LDAP or Active Directory</h2><span class="badge ${ldap ? "badge--ok" : ""}">${ldap ? "On" : "Off"}</span><span class="push">@template.frame.icon("down")</span></summary>
    <form class="stack" method="post" action="/people/sign-in">
      <p class="muted">The first three fields are usually enough. In lists, enter one item per line.</p>
      @template.admin.signInFields(state = view, prefix = "ldap.")
      @template.frame.field(label = "Username to test", name = "user", required = false)
      <div class="row"><button class="button" type="button" hx-post="/people/sign-in/test">Test</button><button class="button button--primary" type="submit">Save</button></div>
    </form>
  </details>
  <details class="card card--padded" id="oidc" open="${openId}">
    <summary class="row"><h2>OpenID Connect</h2><span class="badge ${openId ? "badge--ok" : ""}">${openId ? "On" : "Off"}</span><span class="push">@template.frame.icon("down")</span></summary>
    <form class="stack" method="post" action="/people/sign-in">
      <p class="muted">Register a client with your provider first. In lists, enter one item per line.</p>
      @template.frame.copy(label = "Redirect URI for the client", id = "redirect", value = dev.millrace.console.account.OpenIdPages.redirectUri(request))
      @template.admin.signInFields(state = view, prefix = "oidc.")
      <div class="row"><button class="button" type="button" hx-post="/people/sign-in/test">Test</button><button class="button button--primary" type="submit">Save</button></div>
    </form>
  </details>
</div>
`)
