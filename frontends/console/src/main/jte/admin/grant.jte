@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.admin.GrantForms.View view
@template.frame.dialog(title = "Grant access to " + view.name(), action = view.url() + "/grant", submit = "Grant", content = @`
  <div class="field">
    <label for="grant-bucket">Bucket</label>
    <select class="input" id="grant-bucket" name="bucket" required>
      <option value="">Select…</option>
      @for(var bucket : view.buckets())
        <option>${bucket.name().value()}</option>
      @endfor
    </select>
  </div>
  @template.frame.field(label = "Folder", name = "prefix", required = false, hint = "For example scans/2026. Leave it empty for the whole bucket.")
  <div class="row" role="group" aria-label="Permissions">
    <label class="check"><input type="checkbox" name="right" value="read" checked>Read</label>
    <label class="check"><input type="checkbox" name="right" value="write">Write</label>
    <label class="check"><input type="checkbox" name="right" value="delete">Delete</label>
    <label class="check"><input type="checkbox" name="right" value="share">Share</label>
  </div>
`)
