@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.backup.SnapshotPages.Selection view
!{var formats = request.formats();}
!{var folder = formats.name(view.place().folder());}
@template.frame.dialog(title = "Restore " + (view.names().isEmpty() ? "this folder" : formats.count(view.names().size(), "item")), action = view.place().url("/restore"), submit = "Restore", content = @`
  <p>Missing files are restored to ${view.picker().isPresent() ? "the folder that you open below" : folder}. If a file differs${view.picker().isPresent() ? "" : " or has moved"}, you are asked first.</p>
  @for(var name : view.names())
    <input type="hidden" name="file" value="${dev.millrace.console.frame.Url.encode(name)}">
  @endfor
  @if(view.picker().isPresent())
    <input type="hidden" name="elsewhere" value="on">
    @template.files.picker(request = request, view = view.picker().get())
  @else
    @if(!view.bucketExists())
      <p>This bucket no longer exists. Restoring creates it again, without its former rules and permissions.</p>
    @endif
    <div><button class="button" type="button" hx-post="${dev.millrace.console.frame.Url.of(view.place().url("/restore-dialog"), "pick", 1)}">@template.frame.icon("folder")Choose another folder</button></div>
  @endif
  <label class="check"><input type="checkbox" name="versions" checked="${request.form().checked("versions")}">Include earlier versions</label>
`)
