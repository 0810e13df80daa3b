<%-- What putting files back will do, and the choices that change it. --%>
@import dev.millrace.client.operation.ChangePlan.Consequence
@import dev.millrace.client.operation.SnapshotFileOperations.OnDifference
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.backup.BackupRestoreFlow.ConfirmationDialog view
@if(view.report().isEmpty())
  <form method="post" action="${view.action()}" hx-post="${view.action()}" hx-trigger="load delay:300ms">
    @template.files.previewFields(view.fields())
    <div class="dialog__body">
      <h2 id="dialog-title">Comparing the backup with the store</h2>
      <progress aria-labelledby="dialog-title"></progress>
    </div>
    <div class="dialog__actions"><a class="button" href="/backup" hx-boost="false">Cancel</a></div>
  </form>
@else
  !{var report = view.report().get();}
  !{var differing = view.choices().differing();}
  @template.frame.dialog(title = "Restore " + request.formats().count(report.figures().getOrDefault("files", 0L), "file") + "?", action = report.plan().isPresent() ? view.action() : null, submit = "Restore", danger = view.plan().count(Consequence.OVERWRITTEN) > 0, content = @`
    @template.files.previewFields(view.fields(), view.outdated())
    @template.files.plan(request, view.plan().items())
    @template.files.moveItems(request = request, title = "What can’t be restored", texts = report.failures())
    @if(view.anyDiffer())
      <div class="choices" role="radiogroup" aria-label="Files that differ">
        <label class="choice"><input type="radio" name="differing" value="SKIP" checked="${differing == OnDifference.SKIP}"><span>Keep current files<small>Only missing files are restored.</small></span></label>
        <label class="choice"><input type="radio" name="differing" value="RENAME" checked="${differing == OnDifference.RENAME}"><span>Keep both<small>Restored copies have “(from backup)” added to their names.</small></span></label>
        <label class="choice"><input type="radio" name="differing" value="REPLACE" checked="${differing == OnDifference.REPLACE}"><span>Replace current files<small>This includes those that are newer than the backup.</small></span></label>
      </div>
    @endif
    @if(view.anyMoved())
      <label class="check"><input type="checkbox" name="moved" checked="${!view.choices().skipMoved()}">Restore the moved files too</label>
    @endif
    @if(view.anyDiffer() || view.anyMoved())
      <p class="small">If you change an option, you will see an updated preview first.</p>
    @endif
  `)
@endif
