@import dev.millrace.console.files.Folder
@import dev.millrace.console.files.Preview
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.files.FilePages.VersionPreview view
!{var file = view.file();}
!{var folder = Folder.containing(file.bucket(), file.key().value());}
@template.frame.layout(request = request, title = request.formats().name(folder.shownName(file.key())), above = folder.crumbs(request, true), actions = @`
  <a class="button" href="${dev.millrace.console.frame.Url.of(view.listUrl(), "file", file.key())}">Details</a>
  @if(!file.file().link())
    @if(dev.millrace.console.files.StoredPage.opens(file.key().value(), file.sizeBytes()))
      <a class="button" href="${Folder.urlOf(file.ref(), "/page")}" hx-boost="false">Open as page</a>
    @endif
    @template.sql.ask(file = file.ref())
    <a class="button button--primary" href="${Folder.urlOf(file.ref(), "/download")}" hx-boost="false">@template.frame.icon("download")Download</a>
  @endif
`, content = @`
<div class="page__body">
  <div class="stack" id="viewer" data-item="${dev.millrace.console.files.Selection.item(file.bucket(), file.key().value(), false)}">
    <nav class="row" aria-label="File navigation">
      <a class="button" href="${view.url(view.adjacentFiles().previous())}" data-key="ArrowLeft">@template.frame.icon("left")Previous</a>
      <a class="button" href="${view.url(view.adjacentFiles().next())}" data-key="ArrowRight">Next@template.frame.icon("right")</a>
      <a class="button button--quiet button--icon push" href="${view.listUrl()}" data-key="Escape" aria-label="Close preview">@template.frame.icon("close")</a>
    </nav>
    <p class="muted">
      Version from ${request.formats().time(file.createdMillis())} · ${file.file().link() ? "Symbolic link" : request.formats().size(file.sizeBytes())}.
      @if(view.preview() instanceof Preview.None)
        This file has no preview.
      @elseif(view.preview() instanceof Preview.Parquet)
        Up to 100 rows are shown.
      @elseif(view.preview() instanceof Preview.Converted)
        This preview is scaled down.
      @elseif(!view.preview().whole())
        Showing the start of the file. Download it to see the rest.
      @endif
    </p>
    @if(view.origin().isPresent())@template.runs.origin(request, view.origin().get())@endif
    @template.files.preview(file = file, preview = view.preview(), sort = view.order().parameter())
  </div>
</div>
`)
