<%-- How long a version stays: a date, one reason, and its lock. --%>
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.model.ObjectInfo file
@param dev.millrace.client.operation.RetentionOperations.Why kept
<p class="kept">
  @if(kept.keptUntilMillis().isEmpty())
    ${kept.lock().isPresent() ? "No expiry date." : "Kept until it is deleted."}
  @elseif(kept.lifecycle().isPresent())
    !{var deletion = kept.lifecycle().get();}
    !{long end = kept.keptUntilMillis().get();}
    <strong>${end <= request.clock().currentMillis() ? "Expired" : "Kept until " + request.formats().fullTime(end)}.</strong>
    The lifecycle rule “${request.formats().name(deletion.rule())}” will ${deletion.toTrash() ? "move it to the trash" : "delete it permanently"}.
  @else
    <strong>Kept until ${request.formats().day(kept.keptUntilMillis().get())},</strong>
    @if(kept.requests() > 1)
      because it was downloaded ${kept.requests()} times.
    @else
      ${file.bucket().system() ? "unless you save it to Files" : "under the bucket’s retention rule"}.
    @endif
  @endif
</p>
@if(kept.lock().isPresent())
  !{var retention = kept.lock().get().retention().filter(it -> it.untilMillis() > request.clock().earliestMillis()).orElse(null);}
  @if(kept.lock().get().legalHold())
    <p class="kept"><strong>Under a legal hold.</strong> This version can’t be permanently deleted until the hold is lifted.</p>
  @endif
  @if(retention != null)
    <p class="kept"><strong>Locked until ${request.formats().fullTime(retention.untilMillis())}.</strong> ${retention.mode() == dev.millrace.model.ObjectLock.Mode.COMPLIANCE ? "No one" : "Only someone who may bypass governance mode"} can permanently delete this version before then.</p>
  @endif
@endif
