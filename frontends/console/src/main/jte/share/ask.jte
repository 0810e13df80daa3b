@import dev.millrace.base.ByteUnits
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.files.Selection view
@template.frame.dialog(title = "Request files", action = view.folder().url("/upload-link"), submit = "Create upload link", content = @`
@template.share.ways(request, view, "upload")
<p>Anyone with the link can upload files and folders to ${request.formats().name(view.firstName())} without an account. They can’t see or replace existing files.</p>
<div class="dialog__pair">
  @template.frame.field(label = "File limit", name = "files", type = "number", value = "200")
  <div class="field">
    <label for="ask-bytes">Size limit</label>
    <select class="input" id="ask-bytes" name="bytes">
      @for(long bytes : new long[] {10 * ByteUnits.MIB, 100 * ByteUnits.MIB, ByteUnits.GIB, 10 * ByteUnits.GIB, 100 * ByteUnits.GIB})
        <option value="${bytes}" selected="${bytes == ByteUnits.GIB}">${request.formats().size(bytes)}</option>
      @endfor
    </select>
  </div>
</div>
<div class="field">
  <label for="ask-days">Expires</label>
  <select class="input" id="ask-days" name="days"><option value="7">In 7 days</option><option value="1">In 1 day</option><option value="30">In 30 days</option><option value="0">Never</option></select>
</div>
@template.frame.field(label = "Password", name = "password", type = "password", autocomplete = "new-password", required = false)
`)
