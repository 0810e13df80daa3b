@import dev.millrace.console.frame.Url
@import dev.millrace.console.share.LinkPages
@import dev.millrace.client.operation.LinkOperations.State
@param dev.millrace.console.frame.ConsoleRequest request
@param LinkPages.View view
!{var formats = request.formats();}
@template.frame.layout(request = request, title = "Shared links", actions = @`
  @if(request.caller().administrator())
    <a class="button" href="${view.all() ? "/links" : "/links?all"}">${view.all() ? "Show my links" : "Show everyone’s links"}</a>
  @endif
`, content = @`
<div class="page__body">
  @if(view.page().links().isEmpty())
    <div class="card empty">
      <h2>No links yet</h2>
      <p>Links let you share files and folders with people who don’t have an account. Select an item in Files and choose Share.</p>
      <a class="button button--primary" href="/files">Go to Files</a>
    </div>
  @else
    <p class="status-line">Anyone with an active link can use it. <span>Revoking a link stops new downloads immediately.</span></p>
    <div class="card">
      <div class="scroll" tabindex="0" role="group" aria-label="Links">
        <table class="table table--stacked">
          <thead>
            <tr><th scope="col">File or folder</th><th scope="col">Status</th><th scope="col">Expires</th><th scope="col">Usage</th><th scope="col"><span class="sr-only">Actions</span></th></tr>
          </thead>
          <tbody>
            @for(var link : view.page().links())
              !{var end = dev.millrace.console.share.FileExpiry.of(request, link);}
            !{var place = link.items().size() > 1 ? formats.text(link.describe()) : formats.name(link.resultName().orElse(link.describe()));}
              <tr>
                <th scope="row">${place}<br><span class="muted small">${link.uploads().isPresent() ? "Upload link" : link.recipient().isPresent() ? "For " + link.recipient().get() + ", who can " + dev.millrace.client.access.Right.words(link.rights()).replace(",", ", ") : !link.items().isEmpty() ? "Multiple items" : link.folder() ? "Folder" : link.resultName().isPresent() ? "Job result" : link.version().isPresent() ? "Fixed version" : "Latest version"}${link.hasPassword() ? ", password-protected" : ""}${view.all() ? ", by " + link.user() : ""}</span>@if(!link.senders().isEmpty())<br><span class="small">From ${formats.name(String.join(", ", link.senders()))}</span>@endif@template.share.fileEnd(request, link, end)</th>
                <td><span class="badge ${link.state() == State.ACTIVE ? "badge--ok" : "badge--warn"}">${LinkPages.status(request, link)}</span></td>
                <td data-label="Expires">${end.map(it -> it.millis()).or(link::expiresMillis).map(formats::time).orElse("Never")}</td>
                @if(link.uploads().isPresent())
                  !{var taken = link.uploads().get();}
                  <td>${formats.number(taken.files())} of ${formats.count(taken.mostFiles(), "file")}, ${formats.size(taken.bytes())} of ${formats.size(taken.mostBytes())}</td>
                @elseif(link.folder() && link.recipient().isPresent())
                  <td></td>
                @else
                  <td>${link.limit().map(limit -> formats.number(link.downloads()) + " of " + formats.count(limit, "download")).orElse(formats.count(link.downloads(), "download"))}</td>
                @endif
                <td class="num">
                  @if(!link.items().isEmpty())
                    <a class="button" href="/links/${link.id()}/files" aria-label="Show files in the link to ${place}">Show files</a>
                  @endif
                  @if(LinkPages.isResumable(request, link))
                    <button class="button" type="button" hx-get="/links/${link.id()}/resume" aria-label="Resume the link to ${place}">Resume</button>
                  @endif
                  @if(link.url().isPresent())
                    <button class="button" type="button" hx-get="/links/${link.id()}" aria-label="Manage the link to ${place}">Manage</button>
                  @endif
                  <button class="button" type="button" hx-get="/links/${link.id()}/revoke" aria-label="Revoke the link to ${place}">Revoke</button>
                </td>
              </tr>
            @endfor
          </tbody>
        </table>
      </div>
    </div>
  @endif
  @if(view.page().next().isPresent())
    <p><a class="button" href="${Url.of(view.all() ? "/links?all" : "/links", "after", view.page().next().get())}">More links</a></p>
  @endif
</div>
`)
