@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.files.Selection view
!{var one = view.size() == 1;}
!{var result = view.folder().bucket().equals(dev.millrace.model.BucketName.RESULTS);}
@template.frame.dialog(title = "Share " + (one && result ? "the result" : one ? request.formats().name(view.firstName()) : view.size() + (view.folders().isEmpty() ? " files" : " items")), action = view.folder().url("/share"), submit = "Create link", content = @`
  @template.share.ways(request, view, "link")
  <p>
    Anyone with the link can download ${one ? "it" : "them"} without an account. You can revoke the link at any time.
    @if(!view.folders().isEmpty())
      A folder link also includes files that you add later.
    @endif
  </p>
  @template.files.keptFolders(request, view)
  <div class="dialog__pair">
    <div class="field">
      <label for="share-days">Expires</label>
      <select class="input" id="share-days" name="days"><option value="7">In 7 days</option><option value="1">In 1 day</option><option value="30">In 30 days</option><option value="0">Never</option></select>
    </div>
    <div class="field">
      <label for="share-limit">Download limit</label>
      <select class="input" id="share-limit" name="limit"><option value="0">No limit</option><option value="5">5 downloads</option><option value="1">1 download</option></select>
    </div>
  </div>
  @template.frame.field(label = "Password", name = "password", type = "password", autocomplete = "new-password", required = false, hint = "Share it separately, for example by phone.")
  @if(!view.files().isEmpty() && !result)
    <label class="check"><input type="checkbox" name="newest">Always share the latest version</label>
  @endif
`)
