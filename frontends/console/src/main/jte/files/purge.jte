@import dev.millrace.client.operation.ChangePlan.Consequence
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.files.TrashPages.ConfirmationDialog view
!{var selection = view.selection();}
!{var all = selection.folders().contains(selection.folder());}
!{var what = request.formats().name(selection.firstName()) + (selection.size() == 1 ? "" : " and " + (selection.size() - 1) + " more");}
@template.frame.dialog(title = all ? "Empty the trash in " + what + "?" : "Delete " + what + " permanently?", action = selection.folder().url("/purge"), submit = all ? "Empty trash" : "Delete permanently", danger = true, content = @`
  @template.files.selected(selection)
  <input type="hidden" name="planned" value="${view.planned().untilMillis()}">
  @template.files.plan(request, view.planned().plan().items())
  @if(view.planned().plan().count(Consequence.DESTROYED_BENEATH) > 0)
    <p role="alert"><b>Some programs save a file by deleting it and creating it again. This will delete the earlier versions of those files.</b> To keep them, select only the files without “Name in use”, and choose Delete permanently.</p>
  @endif
  <p>${view.planned().plan().items().isEmpty() ? "There are no deleted files here." : "These files and all their versions will be permanently deleted. Files outside the trash aren’t affected. This can’t be undone."}</p>
  <p>Copies, results, analyses and backups are kept. To remove those too, ${request.caller().administrator() ? "choose Erase" : "ask an administrator to erase the files"} instead.</p>
`)
