<%-- A row of a search. --%>
@import dev.millrace.console.files.Folder
@import dev.millrace.model.KeyPaths
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.FindOperations.Match match
@param boolean deleted
!{var formats = request.formats();}
!{var item = deleted ? null : dev.millrace.console.files.SearchPages.item(match).orElse(null);}
!{var name = formats.name(KeyPaths.name(match.place()));}
!{var above = KeyPaths.parent(match.place());}
!{var folder = Folder.containing(match.bucket(), match.path());}
!{var file = match.place().endsWith("/") ? null : dev.millrace.model.ObjectRef.current(match.bucket(), new dev.millrace.model.ObjectKey(match.path()));}
!{var link = match.symbolicLink().orElse(false);}
<tr data-item="${item}">
  <td class="table__check">@if(item != null)<label><input type="checkbox" name="items" value="${item}" data-bytes="${match.sizeBytes().map(Object::toString).orElse(null)}" aria-label="Select ${name}"></label>@endif</td>
  <th class="table__name" scope="row">
    @if(deleted)
      <a class="file" href="${folder.url("", "deleted", 1, "file", file == null ? "" : match.path())}">@template.frame.icon("delete")<span>${name}</span></a>
    @elseif(file == null)
      <a class="file file--folder" href="${folder.url()}">@template.frame.icon("folder")<span>${name}</span></a>
    @elseif(match.share().isPresent())
      <a class="file" href="/received/${match.share().get()}" hx-boost="false">@template.frame.icon("download")<span>${name}</span>@template.files.linkBadge(link)</a>
    @else
      <a class="file" href="${Folder.urlOf(file, "/view")}" hx-get="${Folder.urlOf(file)}" hx-select="#details" hx-target="#details" hx-swap="outerHTML" hx-push-url="false" hx-sync="#listing:replace" data-details>@template.files.symbol(file, match.sizeBytes().orElse(0L), link)<span>${name}</span>@template.files.linkBadge(link)</a>
    @endif
    @if(match.share().isPresent())
      <span class="file__place">Shared with you</span>
    @elseif(!above.isEmpty())
      <a class="file__place" href="${Folder.parse(above).url("", "deleted", deleted ? "1" : "")}" draggable="false">${formats.name(above)}</a>
    @endif
  </th>
  <td class="num wide-only">${match.sizeBytes().filter(it -> !link).map(formats::size).orElse("")}</td>
  <td class="wide-only">${match.createdMillis().map(formats::time).orElse("")}</td>
  <td class="table__menu">@if(item != null)@template.files.menuButton(name = name, download = file == null ? folder.url("/zip") : Folder.urlOf(file, "/download"))@endif</td>
</tr>
