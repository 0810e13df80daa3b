@import dev.millrace.console.frame.ButtonLabels
@import dev.millrace.console.frame.Url
@import dev.millrace.model.KeyPaths
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.backup.SnapshotPages.View view
!{var place = view.place();}
!{var formats = request.formats();}
!{var entries = view.listing().entries();}
!{var find = request.query().text("find");}
!{var inBucket = !place.folder().isEmpty();}
!{var title = view.crumbs().getLast().label();}
@template.frame.layout(request = request, title = title, above = view.crumbs().subList(0, view.crumbs().size() - 1), actions = @`
  <button class="button" type="button" hx-get="${dev.millrace.console.backup.BackupPages.url("snapshots", place.target())}">Choose snapshot</button>
  @if(inBucket && !entries.isEmpty() && find.isEmpty())
    <button class="button button--primary" type="button" hx-post="${place.url("/restore-dialog")}">@template.frame.icon("again")Restore this folder</button>
  @endif
`, content = @`
<div class="browser">
  <section class="browser__list" aria-labelledby="folder">
    <div class="browser__title">
      <h2 class="status-line" id="folder">Backup snapshot <span>${formats.time(view.listing().snapshot().createdMillis())}</span></h2>
      <form class="search" role="search" aria-label="Backup" action="/backup/files">
        <input type="hidden" name="target" value="${place.target()}">
        <input type="hidden" name="snapshot" value="${place.snapshot()}">
        <input type="hidden" name="folder" value="${place.folder()}">
        @template.frame.icon("search")<input class="input" type="search" name="find" value="${find}" placeholder="Search this backup" aria-label="Search this backup">
      </form>
    </div>
    @for(var failure : view.listing().failures())
      <div class="notice notice--error"><p class="notice__text job-text">${ButtonLabels.of(failure)}.</p></div>
    @endfor
    @if(!find.isEmpty())
      <p class="muted" role="status">${!view.listing().last() ? "The search continues on the next page." : view.listing().failures().isEmpty() ? "Search complete." : "Some names could not be searched."}</p>
    @endif
    <div id="listing">
    @if(entries.isEmpty() && view.listing().last())
      <div class="empty"><h3>${find.isEmpty() ? "This folder is empty in the backup" : (view.first() ? "No" : "No more") + " results for “" + find + "”"}</h3></div>
    @else
      <form class="stack" method="post" data-toasts>
        <p class="selection-hint">${inBucket ? "Select files or folders to restore them." : find.isEmpty() ? "Open a bucket to restore files." : "Open a result to restore it."}</p>
        <div class="selection" role="group" aria-label="Selection actions">
          <p role="status"><b></b> <span></span></p>
          <button class="button" formaction="${place.url("/restore-dialog")}">@template.frame.icon("again")Restore</button>
          <button class="button button--quiet button--icon" type="button" aria-label="Clear selection" data-select-none>@template.frame.icon("close")</button>
        </div>
        <table class="table">
          <caption class="sr-only">Folders and files in ${title}</caption>
          <thead>
            <tr>
              @if(inBucket)
                <th class="table__check" scope="col"><label><span class="sr-only">Select all on this page</span><input type="checkbox" data-select-all></label></th>
              @endif
              <th class="table__name" scope="col">Name</th>
              <th class="num wide-only" scope="col">Size</th>
              <th class="wide-only" scope="col">Modified</th>
            </tr>
          </thead>
          <tbody>
            @for(var entry : entries)
              !{var folder = entry.name().endsWith("/");}
              !{var name = formats.name(folder ? entry.name().substring(0, entry.name().length() - 1) : entry.name());}
              !{var size = entry.sizeBytes().map(formats::size).orElse("");}
              !{var time = entry.createdMillis().map(formats::time).orElse("");}
              <tr>
                @if(inBucket)
                  <td class="table__check"><label><input type="checkbox" name="${folder ? "subfolder" : "file"}" value="${Url.encode(entry.name())}" data-bytes="${entry.sizeBytes().map(Object::toString).orElse(null)}" aria-label="Select ${name}"></label></td>
                @endif
                <th class="table__name" scope="row">
                  @if(folder)
                    <a class="file file--folder" href="${place.subfolder(entry.name()).url("")}">@template.frame.icon("folder")<span>${name}</span></a>
                  @elseif(!inBucket)
                    <a class="file" href="${Url.of(place.subfolder(KeyPaths.parent(entry.name())).url(""), "find", KeyPaths.name(entry.name()))}">@template.frame.icon("file")<span>${name}<small>${size} · ${time}</small></span>@template.files.linkBadge(entry.symbolicLink().orElse(false))</a>
                  @else
                    <span class="file">@template.frame.icon(dev.millrace.console.files.FileType.of(new dev.millrace.model.ObjectKey(entry.name())).icon())<span>${name}<small>${size} · ${time}</small></span>@template.files.linkBadge(entry.symbolicLink().orElse(false))</span>
                  @endif
                </th>
                <td class="num wide-only">${size}</td>
                <td class="wide-only">${time}</td>
              </tr>
            @endfor
          </tbody>
        </table>
        @if(!view.first() || !view.listing().last())
          <nav class="row" aria-label="Pages">
            @if(!view.first())
              <a class="button" href="${Url.of(place.url(""), "find", find)}">@template.frame.icon("left")First page</a>
            @endif
            @if(!view.listing().last())
              <a class="button push" href="${Url.of(place.url(""), "find", find, "after", view.listing().next().orElseGet(() -> entries.getLast().name()))}" rel="next">Next page@template.frame.icon("right")</a>
            @endif
          </nav>
        @endif
      </form>
    @endif
    </div>
  </section>
</div>
`)
