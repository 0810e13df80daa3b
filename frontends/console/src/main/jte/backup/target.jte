@import dev.millrace.console.backup.BackupPages
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.BackupOperations.TargetStatus target
<section class="card card--padded stack job-text" aria-label="Target ${target.target()}">
  <div class="row">
    <h2>${request.formats().name(target.target())}</h2>
    @if(target.failure().isPresent())
      <span class="badge badge--bad push">Needs attention</span>
    @elseif(target.onStoreDisk())
      <span class="badge badge--warn push">Same disk</span>
    @endif
  </div>
  @if(target.onStoreDisk())
    <p><b>This backup is on the same disk as the store.</b> If that disk fails, both are lost. Add a target on another disk or an S3 server.</p>
  @endif
  <p>Last good backup: ${target.lastGoodMillis().map(request.formats()::time).orElse("none yet")}</p>
  <p>All data last read back: ${target.readBackMillis().map(request.formats()::time).orElse("not yet")}</p>
  @for(var disk : target.disks())
    <p>Disk ${request.formats().name(disk.name())}. Last good backup: ${disk.lastGoodMillis().map(request.formats()::time).orElse("none yet")}. Read back: ${disk.readBackMillis().map(request.formats()::time).orElse("not yet")}.</p>
  @endfor
  @for(var disk : target.unerasedDisks())
    <p>${target.disks().isEmpty() ? "This target" : "Disk " + request.formats().name(disk)} can still give erased files back, until its next backup and the end of any object lock.</p>
  @endfor
  @if(target.failure().isPresent())
    <p>Problem: ${target.failure().get()}.</p>
  @endif
  <div class="row">
    <button class="button" type="button" hx-post="${BackupPages.url("run", target.target())}">Back up now</button>
    <button class="button" type="button" hx-post="${BackupPages.url("verify", target.target())}">Verify</button>
    <button class="button" type="button" hx-get="${BackupPages.url("snapshots", target.target())}">Get files back</button>
    <button class="button" type="button" hx-get="${BackupPages.url("remove", target.target())}">Remove</button>
  </div>
</section>
