@import dev.millrace.console.frame.ButtonLabels
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.BackupOperations.SnapshotList view
!{var formats = request.formats();}
@template.frame.dialog(title = "Snapshots", content = @`
  @for(var failure : view.failures())
    <p><b>Damaged:</b> ${ButtonLabels.of(failure)}.</p>
  @endfor
  @if(view.snapshots().isEmpty())
    <p class="muted">This target has no snapshots.</p>
  @else
    <div class="scroll" tabindex="0" role="group" aria-label="Snapshots, newest first">
      <table class="table table--dense">
        <thead><tr><th scope="col">Time</th><th scope="col">Size</th><th scope="col">Snapshot</th></tr></thead>
        <tbody>
          @for(var snapshot : view.snapshots().reversed())
            <tr><td><a href="${new dev.millrace.console.backup.SnapshotPages.Place(snapshot.target(), snapshot.id(), "").url("")}">${formats.time(snapshot.createdMillis())}</a></td><td>${formats.size(snapshot.sizeBytes())}${snapshot.missingChunks() > 0 ? ", incomplete" : ""}</td><td>${snapshot.id()}</td></tr>
          @endfor
        </tbody>
      </table>
    </div>
    <p>Choose a snapshot to browse and restore its files. <code>millrace backup restore</code> rebuilds an entire store from a snapshot.</p>
  @endif
`)
