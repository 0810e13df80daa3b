@import dev.millrace.console.files.NaturalNameOrder
@import dev.millrace.console.share.SharePageContent
@param dev.millrace.console.frame.ConsoleRequest request
@param SharePageContent view
!{var formats = request.formats();}
!{var about = view.about();}
@template.share.parcel(title = formats.name(view.name()), content = @`
  <div>
    <p class="muted">${formats.name(view.sender())} shared a ${about.folder() ? "folder" : "file"} with you</p>
    <h1 class="voice">${formats.name(view.name())}</h1>
  </div>
  !{var picture = view.file().flatMap(view::thumbnailOf);}
  @if(picture.isPresent())<img class="thumbnail" src="${picture.get()}" alt="Preview">@endif
  <div class="row parcel__action">
    @if(view.file().filter(file -> file.symbolicLink()).isPresent())
      <p>This is a symbolic link, which holds only the path of another file. Ask the sender for the file itself.</p>
    @else
      !{var page = view.file().flatMap(view::storedPageOf);}
      @if(page.isPresent())<a class="button button--primary button--large" href="${page.get()}" rel="nofollow">Open</a>@endif
      <a class="button ${page.isPresent() ? "" : "button--primary"} button--large" href="${view.downloadOf(view.path())}">@template.frame.icon("download")${view.file().map(file -> "Download (" + formats.size(file.sizeBytes()) + ")").orElse("Download all as ZIP")}</a>
    @endif
    @if(!view.path().isEmpty())
      <a class="button" href="${view.parentPage()}">@template.frame.icon("left")Parent folder</a>
    @endif
    @if(view.listing().isPresent() && about.limit().isPresent())
      <p class="muted small">The ZIP counts as one download, as does each individual file.</p>
    @elseif(about.limit().isPresent() && view.file().flatMap(view::storedPageOf).isPresent())
      <p class="muted small">Opening the file counts as one download.</p>
    @endif
  </div>
  @if(view.listing().isPresent())
    !{var listing = view.listing().get();}
    @if(listing.folders().isEmpty() && listing.files().isEmpty())
      <p class="muted">There are no files here.</p>
    @else
      <div class="card scroll" tabindex="0" role="group" aria-label="Files">
        <table class="table table--dense">
          <thead>
            <tr><th scope="col">Name</th><th class="num wide-only" scope="col">Size</th></tr>
          </thead>
          <tbody>
            @for(String folder : NaturalNameOrder.sorted(listing.folders(), it -> it))
              <tr><th scope="row"><a class="file file--folder" href="${view.pageOf(folder)}">@template.frame.icon("folder")<span>${formats.name(SharePageContent.nameOf(folder))}</span></a></th><td class="wide-only"></td></tr>
            @endfor
            @for(var file : NaturalNameOrder.sorted(listing.files(), it -> it.path()))
              @if(file.symbolicLink())
                <tr><th scope="row"><a class="file" href="${view.pageOf(file.path())}">@template.frame.icon("link")<span>${formats.name(SharePageContent.nameOf(file.path()))}</span>@template.files.linkBadge(true)</a></th><td class="wide-only"></td></tr>
              @else
                !{var opens = view.storedPageOf(file).isPresent();}
                <tr><th scope="row"><a class="file" href="${opens ? view.pageOf(file.path()) : view.downloadOf(file.path())}">@template.frame.icon(opens ? "file" : "download")@if(view.thumbnailOf(file).isPresent())<img class="thumbnail" loading="lazy" src="${view.thumbnailOf(file).get()}" alt="">@endif<span>${formats.name(SharePageContent.nameOf(file.path()))}<small aria-hidden="true">${formats.size(file.sizeBytes())}</small></span></a></th><td class="num wide-only">${formats.size(file.sizeBytes())}</td></tr>
              @endif
            @endfor
          </tbody>
        </table>
        @if(view.nextPage().isPresent())
          <p class="card__foot"><a href="${view.nextPage().get()}">More files</a></p>
        @endif
      </div>
    @endif
  @endif
`, figures = @`
  <div><dt>Link expires</dt><dd>${view.fileEndMillis().or(about::expiresMillis).map(formats::time).orElse("Never")}</dd></div>
  @if(about.limit().isPresent())
    <div><dt>Downloads left</dt><dd>${formats.number(about.limit().get() - about.downloads())} of ${formats.number(about.limit().get())}</dd></div>
  @endif
  @if(view.file().isPresent())
    <div><dt>Modified</dt><dd>${formats.time(view.file().get().createdMillis())}</dd></div>
  @endif
`)
