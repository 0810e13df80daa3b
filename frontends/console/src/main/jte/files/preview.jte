@import dev.millrace.console.files.Folder
@import dev.millrace.console.files.Preview
@param dev.millrace.model.ObjectInfo file
@param Preview preview
@param boolean small = false
@param String sort = ""
@if(preview instanceof Preview.Lines lines)
  <div class="card scroll preview" tabindex="0" role="group" aria-label="Preview"><pre>${lines.text()}</pre></div>
@elseif(preview instanceof Preview.Table table)
  <div class="card scroll preview" tabindex="0" role="group" aria-label="Preview">
    @if(!table.title().isEmpty())<pre>${String.join("\n", table.title())}</pre>@endif
    <table class="table table--dense">
      <thead>
        <tr>@for(var cell : table.rows().getFirst())<th scope="col">${cell.isBlank() ? "(no name)" : cell}</th>@endfor</tr>
      </thead>
      <tbody>
        @for(var row : table.rows().subList(1, table.rows().size()))
          <tr>@for(var cell : row)<td>${cell}</td>@endfor</tr>
        @endfor
      </tbody>
    </table>
  </div>
@elseif(preview instanceof Preview.Parquet)
  <p class="muted" hx-post="${Folder.urlOf(file.ref(), "/rows")}" hx-trigger="load" hx-target="this" hx-swap="outerHTML" hx-push-url="false">Loading rows…</p>
@elseif(preview instanceof Preview.Image)
  <div class="card preview"><img src="${Folder.urlOf(file.ref(), "/image")}" alt="Preview"></div>
@elseif(preview instanceof Preview.Converted)
  <p class="muted" hx-get="${Folder.urlOf(file.ref(), "/picture-view")}" hx-trigger="load" hx-target="this" hx-swap="outerHTML" hx-push-url="false">Loading preview…</p>
@elseif(preview instanceof Preview.Sheet sheet)
  <nav class="tabs tabs--wrapped" aria-label="Sheets">
    @for(int i = 0; i < sheet.names().size(); i++)
      <a href="${dev.millrace.console.frame.Url.of(Folder.urlOf(file.ref(), "/view"), "sheet", i, "sort", sort)}" aria-current="${i == sheet.index() ? "true" : null}">${sheet.names().get(i)}</a>
    @endfor
  </nav>
  @if(sheet.rows() instanceof Preview.None)<p class="muted">This sheet is empty.</p>@endif
  @template.files.preview(file = file, preview = sheet.rows())
@elseif(preview instanceof Preview.Media media)
  !{var url = Folder.urlOf(file.ref(), "/media");}
  @if(media.type().startsWith("audio/"))
    <audio class="player" src="${url}" controls preload="metadata" aria-label="Preview"></audio>
  @elseif(media.type().startsWith("video/"))
    <video class="player" src="${url}" controls preload="metadata" aria-label="Preview"></video>
  @elseif(!small)
    <iframe class="card document" src="${url}" title="Preview"></iframe>
  @endif
@elseif(preview instanceof Preview.Link link)
  <p>This symbolic link points to <code>${link.target()}</code>. It has no content of its own, so open that file instead.</p>
@elseif(preview instanceof Preview.Undecoded problem)
  @template.files.encoding(problem = problem, file = file.ref(), small = small)
@elseif(preview instanceof Preview.Unreadable)
  <p class="problem">This version can’t be read at the moment. Try again, or contact your administrator.</p>
@endif
