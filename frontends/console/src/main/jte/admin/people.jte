@import dev.millrace.console.admin.PeoplePages
@import dev.millrace.console.admin.GroupPages
@import dev.millrace.client.access.Role
@param dev.millrace.console.frame.ConsoleRequest request
@param PeoplePages.People view
!{var formats = request.formats();}
!{var enabled = view.users().stream().filter(user -> user.active()).count();}
@template.frame.layout(request = request, title = "People", actions = @`
  <a class="button" href="/people/sign-in">Sign-in settings</a>
  <a class="button" href="/people/policies">Policies</a>
  <button class="button" type="button" hx-get="/people/new-group">New group</button>
  <button class="button button--primary" type="button" hx-get="/people/new-user">@template.frame.icon("plus")New account</button>
`, content = @`
<div class="page__body">
  <p class="status-line">${formats.count(enabled, "active account")}. <span>Users see only their own bucket and what they are given access to.</span></p>
  <section class="card" aria-labelledby="accounts">
    <div class="card__head"><h2 id="accounts">Accounts</h2></div>
    <div class="scroll" tabindex="0" role="group" aria-label="Accounts">
      <table class="table table--stacked">
        <thead>
          <tr><th scope="col">Name</th><th scope="col">Role</th><th scope="col">Groups</th><th scope="col">Last signed in</th></tr>
        </thead>
        <tbody>
          @for(var user : view.users())
            <tr>
              <th scope="row"><a href="${PeoplePages.url(user.name())}">${user.name()}</a>@if(!user.enabled()) <span class="badge badge--warn">Disabled</span>@elseif(!user.active()) <span class="badge badge--warn">Suspended</span>@endif@if(user.external().isPresent()) <span class="badge">Company</span>@endif@if(user.fullName().isPresent())<br><span class="muted small">${user.fullName().get()}</span>@endif</th>
              <td>${user.role() == Role.ADMINISTRATOR ? "Administrator" : user.mayRunCommands() ? "User, can run commands" : "User"}</td>
              <td data-label="Groups">${String.join(", ", user.groups())}</td>
              <td data-label="Last signed in">${user.signedInMillis().map(formats::time).orElse("Never")}</td>
            </tr>
          @endfor
        </tbody>
      </table>
    </div>
  </section>
  <section class="card" aria-labelledby="groups">
    <div class="card__head"><h2 id="groups">Groups</h2></div>
    @if(view.groups().isEmpty())
      <p class="card--padded muted">A group gives the same permissions to several people, such as all the nurses on a ward.</p>
    @else
      <div class="scroll" tabindex="0" role="group" aria-label="Groups">
        <table class="table table--stacked">
          <thead>
            <tr><th scope="col">Name</th><th scope="col">Members</th><th scope="col">Has access to</th></tr>
          </thead>
          <tbody>
            @for(var group : view.groups())
              <tr>
                <th scope="row"><a href="${GroupPages.url(group.name())}">${group.name()}</a></th>
                <td data-label="Members">${formats.number(group.members().size())}</td>
                <td data-label="Has access to">${formats.name(String.join(", ", group.grants().stream().map(grant -> grant.place()).toList()))}</td>
              </tr>
            @endfor
          </tbody>
        </table>
      </div>
    @endif
  </section>
</div>
`)
