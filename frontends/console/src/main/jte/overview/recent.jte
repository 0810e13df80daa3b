@import dev.millrace.console.files.FileType
@import dev.millrace.console.files.Folder
@import dev.millrace.model.KeyPaths
@import dev.millrace.model.ObjectKey
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.files.RecentFiles view
!{var formats = request.formats();}
@if(view.files().isEmpty() && view.complete())
  <div class="card empty">
    <h3>No files yet</h3>
    <p>Files appear here when they are uploaded or changed.</p>
    <a class="button" href="/files">Go to Files</a>
  </div>
@else
  <div class="card">
    <ul>
      @for(var file : view.files())
        !{var name = formats.name(KeyPaths.name(file.place()));}
        !{var folder = Folder.containing(file.bucket(), file.path());}
        <li>
          <div>
            @if(file.share().isPresent())
              <a class="file" href="/received/${file.share().get()}" hx-boost="false">@template.frame.icon("download")<span>${name}</span>@template.files.linkBadge(file.symbolicLink().orElse(false))</a>
              <span class="file__place">Shared with you</span>
            @else
              <a class="file" href="${folder.url("", "file", file.path())}">@template.frame.icon(FileType.of(new ObjectKey(file.path())).icon())<span>${name}</span>@template.files.linkBadge(file.symbolicLink().orElse(false))</a>
              <a class="file__place" href="${folder.url()}">${formats.name(folder.path())}</a>
            @endif
          </div>
          <span class="muted small">${file.createdMillis().map(formats::time).orElse("")}</span>
        </li>
      @endfor
    </ul>
    @if(!view.complete())
      <p class="card__foot">Not all files were checked, so newer ones may be missing. <a href="/find?sort=-time">Search by date</a></p>
    @endif
  </div>
@endif
