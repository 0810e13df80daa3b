@import dev.millrace.console.admin.GroupPages
@import dev.millrace.console.admin.PeoplePages
@import dev.millrace.console.admin.PolicyPages
@import dev.millrace.console.frame.Url
@param dev.millrace.console.frame.ConsoleRequest request
@param PolicyPages.Listing view
@template.frame.layout(request = request, title = "Policies", above = java.util.List.of(new dev.millrace.console.frame.Breadcrumb("People", "/people")), actions = @`
  <button class="button button--primary" type="button" hx-get="${PolicyPages.PATH}/edit">@template.frame.icon("plus")New policy</button>
`, content = @`
<div class="page__body">
  <p class="status-line">A policy allows or denies S3 requests. <span>To attach one, open an account or a group.</span></p>
  <section class="card">
    <div class="scroll" tabindex="0" role="group" aria-label="Policies">
      <table class="table table--stacked">
        <thead>
          <tr><th scope="col">Name</th><th scope="col">Accounts</th><th scope="col">Groups</th><th scope="col"><span class="sr-only">Actions</span></th></tr>
        </thead>
        <tbody>
          @for(var policy : view.policies())
            !{var name = request.formats().name(policy.name());}
            <tr>
              <th scope="row">${name}@for(var note : policy.leftOut())<br><span class="muted small">${request.formats().text(note)}</span>@endfor</th>
              <td data-label="Accounts">@for(var user : policy.users())<a href="${PeoplePages.url(user)}">${user}</a> @endfor</td>
              <td data-label="Groups">@for(var group : policy.groups())<a href="${GroupPages.url(group)}">${group}</a> @endfor</td>
              <td class="num">
                <button class="button" type="button" hx-get="${Url.of(PolicyPages.PATH + "/edit", "policy", policy.name())}" aria-label="Edit ${name}">Edit</button>
                <button class="button" type="button" hx-get="${Url.of(PolicyPages.PATH + "/remove", "policy", policy.name())}" aria-label="Remove ${name}">Remove</button>
              </td>
            </tr>
          @endfor
        </tbody>
      </table>
    </div>
  </section>
</div>
`)
