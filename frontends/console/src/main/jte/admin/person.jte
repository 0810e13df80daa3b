@import dev.millrace.console.admin.PeoplePages
@import dev.millrace.console.admin.GroupPages
@import dev.millrace.console.frame.Url
@import dev.millrace.client.access.Right
@import dev.millrace.client.access.Role
@param dev.millrace.console.frame.ConsoleRequest request
@param PeoplePages.Person view
!{var user = view.user();}
!{var url = PeoplePages.url(user.name());}
!{var administrator = user.role() == Role.ADMINISTRATOR;}
@template.frame.layout(request = request, title = user.name(), above = java.util.List.of(new dev.millrace.console.frame.Breadcrumb("People", "/people")), actions = @`
  <a class="button" href="${Url.of("/audit", "user", user.name())}">@template.frame.icon("audit")Activity</a>
  @if(!user.name().equals(request.caller().name()))
    @if(user.external().isEmpty())
      <button class="button" type="button" hx-post="${url}/invite">@template.frame.icon("link")Invite</button>
      <button class="button" type="button" hx-get="${url}/password">@template.frame.icon("lock")Reset password</button>
    @endif
    <button class="button" type="button" hx-post="${url}/${user.enabled() ? "disable" : "enable"}">@template.frame.icon("power")${user.enabled() ? "Disable" : "Enable"}</button>
    <button class="button" type="button" hx-get="${url}/remove">@template.frame.icon("delete")Remove</button>
  @endif
`, content = @`
<div class="page__body">
  <p class="status-line">
    @if(!user.enabled())
      ${user.name()} is disabled. <span>The account can’t sign in, and its tokens and links don’t work.</span>
    @elseif(!user.active())
      ${user.name()} is suspended. <span>The person has left the company’s directory, or has not signed in for too long. Keys, tokens and links work again after a sign-in.</span>
    @elseif(administrator)
      ${user.name()} is an administrator. <span>The account can read and change everything.</span>
    @else
      ${user.name()} is a user. <span>The account has its own permissions and those of its groups.</span>
    @endif
  </p>
  <div class="split">
    <div class="stack stack--loose">
      @template.admin.grants(request = request, grants = user.grants(), url = url)
      @if(!administrator)
        @template.admin.attached(request = request, policies = user.policies(), url = url)
      @endif
      @if(!view.groups().isEmpty())
        <section class="card" aria-labelledby="groups">
          <div class="card__head"><h2 id="groups">Groups</h2></div>
          <dl class="facts card--padded">
            @for(var group : view.groups())
              <dt><a href="${GroupPages.url(group.name())}">${group.name()}</a></dt>
              <dd>${group.grants().isEmpty() ? group.policies().isEmpty() ? "No permissions" : "Set by its policies" : request.formats().name(String.join("; ", group.grants().stream().map(grant -> grant.place() + ": " + Right.words(grant.rights()).replace(",", ", ")).toList()))}</dd>
            @endfor
          </dl>
        </section>
      @endif
      <p class="card card--padded muted" hx-get="${url}/access" hx-trigger="load" hx-target="this" hx-swap="outerHTML">Loading effective access…</p>
        @template.account.accessKeys(request = request, s3 = view.access().keys(), url = url)
        @if(!administrator)
          @template.access.withheld(withheld = view.access().withheld(), user = user.name())
        @endif
      @template.account.space(request = request, name = user.name(), action = url + "/quota")
      @if(!view.credentials().isEmpty())
        <section class="card" aria-labelledby="credentials">
          <div class="card__head"><h2 id="credentials">Sessions and tokens</h2></div>
          @template.account.credentials(request = request, credentials = view.credentials(), kind = "credential", url = url)
        </section>
      @endif
    </div>
    <div class="stack stack--loose aside">
      <form class="card card--padded stack" method="post" action="${url}">
        <h2>Account type</h2>
        @template.admin.role(administrator = administrator, commands = user.mayRunCommands() && !administrator)
        <button class="button button--primary" type="submit">Save role</button>
      </form>
      @template.admin.identity(user = user, url = url)
    </div>
  </div>
</div>
`)
