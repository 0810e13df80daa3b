@import dev.millrace.console.frame.Url
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.admin.AuditPages.View view
!{var formats = request.formats();}
!{var user = view.query().text("user");}
!{var file = view.query().text("file");}
@template.frame.layout(request = request, title = "Audit log", actions = @`
  <button class="button" type="button" hx-get="/audit/verify">@template.frame.icon("lock")Verify</button>
  <a class="button" href="${view.url("/audit/export", "")}" hx-boost="false">@template.frame.icon("download")Export as CSV</a>
`, content = @`
<div class="page__body">
  <p class="status-line job-text">${!file.isEmpty() ? "Reads and changes of " + formats.name(file) + "." : user.isEmpty() ? "Sign-ins, changes and downloads." : "Activity by " + formats.name(user) + "."} <span>Newest first.</span></p>
    <form class="filters" method="get" action="/audit" role="search">
      <label class="field">File or folder<input class="input" type="search" name="file" value="${file}" placeholder="bucket/folder/"></label>
      <label class="field">Account<input class="input" type="search" name="user" value="${user}"></label>
      <label class="field">From<input class="input" type="date" name="from" value="${view.query().text("from")}"></label>
      <label class="field">To<input class="input" type="date" name="to" value="${view.query().text("to")}"></label>
      <button class="button" type="submit">@template.frame.icon("search")Search</button>
    </form>
  <div class="card">
    @if(!view.problem().isEmpty())
      <p class="card--padded job-text" role="alert">${view.problem()}</p>
    @elseif(view.page().entries().isEmpty())
      <p class="card--padded muted">No entries.</p>
    @else
      @if(view.namesOnlyFolders())
        <p class="card--padded" role="alert"><b>No entry names this file, only folders above it. Check its spelling and letter case.</b></p>
      @endif
      <div class="scroll" tabindex="0" role="group" aria-label="Entries">
        <table class="table table--dense table--stacked audit">
          <thead>
            <tr><th scope="col">Time</th><th scope="col">Account</th><th scope="col">Address</th><th scope="col">Action</th><th scope="col">Details</th></tr>
          </thead>
          <tbody>
            @for(var entry : view.page().entries())
              <tr>
                <td>${formats.time(entry.timeMillis())}</td>
                <td><a href="${Url.of("/audit", "user", entry.user())}">${entry.user().isEmpty() ? "Millrace" : entry.user()}</a></td>
                <td>${entry.address()}</td>
                <td>${entry.action().replace('-', ' ')}${entry.count() > 1 ? ", " + formats.count(entry.count(), "time") : ""}</td>
                <td class="table__text" title="${formats.text(entry.subject())}">${formats.shortIds(formats.text(entry.subject()))}@if(entry.via().isPresent()) <span class="muted">(${formats.shortIds(entry.via().get())})</span>@endif</td>
              </tr>
            @endfor
          </tbody>
        </table>
      </div>
    @endif
  </div>
  @if(view.page().next().isPresent())
    <p><a class="button" href="${view.url("/audit", view.page().next().get())}">Older entries</a></p>
  @endif
    <p class="muted">Entries are kept ${view.rule().keepMillis().map(it -> "for " + formats.count(java.time.Duration.ofMillis(it).toDays(), "day")).orElse("until they are deleted")}. <code>millrace audit --keep</code> changes this.</p>
</div>
`)
