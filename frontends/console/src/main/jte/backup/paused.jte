@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.BackupOperations.PausedStore paused
<form class="card card--padded stack" method="post" action="/backup/resume">
  <h2>This store is paused</h2>
  <p>It was restored from a snapshot (${request.formats().time(paused.snapshotMillis())}). Expiry, automatic jobs and alerts are suspended until you confirm the restore.</p>
  @if(!paused.suspended().isEmpty())
    <p>The following access is suspended, because it may have been revoked after the snapshot was taken: ${String.join("; ", paused.suspended())}.</p>
    <label class="check"><input type="checkbox" name="access">Re-enable all of this access</label>
  @endif
  @if(paused.filled())
    <div class="row"><button class="button button--primary" type="submit">Confirm restore</button><button class="button" type="button" hx-get="/backup/expiring">Preview expiry</button></div>
  @else
    <p>Some files haven’t been copied yet. Run <code>millrace backup fill</code> once all machines have joined.</p>
  @endif
</form>
