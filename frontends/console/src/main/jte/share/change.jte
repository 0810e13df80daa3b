@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.LinkOperations.Link view
@template.frame.dialog(title = "Link settings", action = "/links/" + view.id(), submit = "Save changes", content = @`
  @template.frame.copy(label = request.formats().text(view.resultName().orElse(view.describe())), value = view.url().orElse(""))
  @template.share.localOnly(view.url().orElse(""))
<div class="dialog__pair">
    <div class="field">
      <label for="link-days">Expires</label>
      <select class="input" id="link-days" name="days"><option value="">No change</option><option value="1">In 1 day</option><option value="7">In 7 days</option><option value="30">In 30 days</option><option value="0">Never</option></select>
    </div>
    @if(view.uploads().isEmpty())
    @template.frame.field(label = "Download limit", name = "limit", type = "number", required = false, value = view.limit().map(String::valueOf).orElse(""), hint = "Downloads so far: " + view.downloads())
  @endif
  </div>
  @template.frame.field(label = "New password", name = "password", type = "password", autocomplete = "new-password", required = false)
  @if(view.hasPassword())
    <label class="check"><input type="checkbox" name="no-password">Remove password</label>
  @endif
`)
