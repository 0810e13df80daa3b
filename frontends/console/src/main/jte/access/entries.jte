@import dev.millrace.console.frame.Url
@import dev.millrace.client.access.Right
@import dev.millrace.client.operation.AccessOperations
@param dev.millrace.console.frame.ConsoleRequest request
@param String title
@param AccessOperations.AccessReport report
@param String place = ""
@param String user = ""
!{var formats = request.formats();}
<section class="card" aria-labelledby="access">
  <div class="card__head"><h2 id="access">${title}</h2></div>
  @if(report.entries().isEmpty())
    <p class="card--padded muted">No access has been granted.</p>
  @else
    <div class="scroll" tabindex="0" role="group" aria-label="Access list">
      <table class="table">
        <thead class="sr-only">
          <tr><th scope="col">Who can do what, and why</th><th scope="col">Action</th></tr>
        </thead>
        <tbody>
          @for(var entry : report.entries())
            !{var where = entry.place().isEmpty() ? "all buckets" : formats.name(entry.place());}
            <tr>
              <td class="table__text">
                @if(entry.who().startsWith("("))${entry.who()}@else<a href="/people/users/${entry.who()}">${entry.who()}</a>@endif
                <span class="badge ${entry.by() == AccessOperations.Basis.PUBLIC && entry.suspended().isEmpty() ? "badge--warn" : ""}">${entry.by() == AccessOperations.Basis.RIGHT ? "permission" : entry.by().word()}</span>
                can ${Right.words(entry.rights()).replace(",", ", ")} <b>${where}</b><br><span class="muted">${formats.text(formats.endTimes(entry.detail()))}${entry.suspended().map(why -> ". Suspended: " + why).orElse("")}</span>
              </td>
              <td class="num">
                @if(entry.id().isPresent())
                  <button class="button" type="button" hx-get="${Url.of("/access/end", "at", entry.place(), "id", entry.id().get(), "place", place, "user", user)}" aria-label="Revoke the access of ${entry.who()} to ${where}">Revoke</button>
                @endif
              </td>
            </tr>
          @endfor
        </tbody>
      </table>
    </div>
  @endif
  @for(var denial : report.denials())
    <p class="card--padded muted job-text">Note: ${formats.text(denial)}.</p>
  @endfor
</section>
