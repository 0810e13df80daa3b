@import dev.millrace.console.admin.PeoplePages
@import dev.millrace.console.admin.GroupPages
@param dev.millrace.console.frame.ConsoleRequest request
@param GroupPages.View view
!{var group = view.group();}
!{var url = GroupPages.url(group.name());}
@template.frame.layout(request = request, title = group.name(), above = java.util.List.of(new dev.millrace.console.frame.Breadcrumb("People", "/people")), actions = @`
  <button class="button" type="button" hx-get="${url}/remove">@template.frame.icon("delete")Remove</button>
`, content = @`
<div class="page__body">
  <p class="status-line">${request.formats().count(group.members().size(), "member")}. <span>Members have these permissions in addition to their own.</span></p>
  <div class="split">
    <div class="stack stack--loose">
      @template.admin.grants(request = request, grants = group.grants(), url = url)
      @template.admin.attached(request = request, policies = group.policies(), url = url)
      @if(!group.members().isEmpty())
        <section class="card" aria-labelledby="members">
          <div class="card__head"><h2 id="members">Members</h2></div>
          <div class="scroll" tabindex="0" role="group" aria-label="Members">
            <table class="table">
              <thead>
                <tr><th scope="col">Name</th><th scope="col"><span class="sr-only">Actions</span></th></tr>
              </thead>
              <tbody>
                @for(var member : group.members())
                  <tr>
                    <th scope="row"><a href="${PeoplePages.url(member)}">${member}</a></th>
                    <td class="num"><button class="button" type="button" hx-post="${url}/members/${member}/remove" aria-label="Remove ${member}">Remove</button></td>
                  </tr>
                @endfor
              </tbody>
            </table>
          </div>
        </section>
      @endif
    </div>
    @if(!view.others().isEmpty())
      <form class="card card--padded stack aside" method="post" action="${url}/members">
        <h2>Add a member</h2>
        <div class="field">
          <label for="member">Account</label>
          <select class="input" id="member" name="user" required>
            <option value="">Select…</option>
            @for(var other : view.others())
              <option>${other}</option>
            @endfor
          </select>
        </div>
        <button class="button button--primary" type="submit">Add to group</button>
      </form>
    @endif
  </div>
</div>
`)
