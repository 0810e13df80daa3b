<%-- What a task has put back. --%>
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.SnapshotFileOperations.GetFiles restore
@param dev.millrace.client.operation.BackupOperations.BackupReport report
!{var formats = request.formats();}
!{var figures = report.figures();}
!{var to = restore.to().split("/", 2);}
@if(report.snapshot().isEmpty())
  <p>The restore to ${formats.name(restore.to())} has stopped. Run it again to continue where it left off.</p>
@else
  <p>
    ${restore.dryRun() ? "Dry run: would restore" : "Restored"} ${formats.count(figures.get("files"), "file")} (${formats.size(figures.get("sizeBytes"))}) to
    <a href="${dev.millrace.console.frame.Url.of("/files/" + to[0], "folder", to.length == 1 ? "" : to[1].substring(0, to[1].lastIndexOf('/') + 1))}">${formats.name(restore.to())}</a>.
    @if(figures.get("unchangedFiles") > 0)Unchanged: ${formats.count(figures.get("unchangedFiles"), "file")}.@endif
    @if(figures.get("erasedFiles") > 0)Skipped because they were erased: ${formats.count(figures.get("erasedFiles"), "file")}.@endif
  </p>
  @if(!restore.dryRun())
    @for(var item : report.plan().map(it -> it.warnings()).orElse(java.util.List.of()))
      <p>${item.text()}</p>
    @endfor
    @for(var note : report.notes())
      <p>Millrace has ${note}.</p>
    @endfor
  @endif
@endif
