@import dev.millrace.console.frame.ButtonLabels
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.BackupOperations.BackupTask task
!{var name = dev.millrace.console.backup.BackupPages.name(task);}
!{var formats = request.formats();}
@if(task.report().isEmpty())
  <div class="card card--padded stack job-text">
    <p>A ${name} is running at ${formats.name(task.request().target())}: ${formats.size(task.doneBytes())}${task.totalBytes() > 0 ? " of about " + formats.size(task.totalBytes()) : " so far"}.</p>
    <progress aria-label="Progress of the ${name}" max="${Math.max(1, task.totalBytes())}" value="${Math.min(task.doneBytes(), task.totalBytes())}"></progress>
    <div class="row"><button class="button" id="cancel-task" type="button" hx-post="/backup/tasks/${task.id()}/cancel">Cancel ${name}</button></div>
  </div>
@elseif(!name.equals("backup"))
  !{var failures = task.report().get().failures();}
  <div class="notice ${failures.isEmpty() ? "" : "notice--error"}">
    <span class="notice__mark">@template.frame.icon(failures.isEmpty() ? "check" : "error")</span>
    <div class="notice__text job-text">
      @if(task.request().files().isPresent())
        @template.backup.restored(request = request, restore = task.request().files().get(), report = task.report().get())
      @else
        <p>The last ${name} of ${formats.name(task.request().target())} ${failures.isEmpty() ? "found no problems" : "failed"}.</p>
      @endif
      @for(var failure : failures)
        <p>${ButtonLabels.of(failure)}.</p>
      @endfor
    </div>
  </div>
@endif
