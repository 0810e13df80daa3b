@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.files.FolderSize view
!{var size = request.formats().size(view.sizeBytes());}
@if(view.nextUrl().isPresent())
  <span hx-get="${view.nextUrl().get()}" hx-trigger="intersect once" hx-target="this" hx-swap="outerHTML">Counting…</span>
@elseif(!view.complete())
  <span>Over ${size}</span>
@else
  <span>${view.count() == 0 ? "No files" : request.formats().count(view.count(), "file") + ", " + size}</span>
@endif
