@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.files.Selection view
!{var what = request.formats().name(view.firstName()) + (view.size() == 1 ? "" : " and " + (view.size() - 1) + " more");}
@template.frame.dialog(title = "Delete " + what + " permanently?", action = view.folder().url("/delete"), submit = "Delete permanently", danger = true, content = @`
  @template.files.selected(view)
  @template.files.previewFields(new dev.millrace.console.files.ChangePreview(request).dialogFields(java.util.List.of(), java.util.Map.of()))
  <p>The bucket ${view.folder().bucket().value()} does not keep versions, so deleting can’t be undone.${view.folders().isEmpty() ? "" : " A folder is deleted with everything in it."}</p>
`)
