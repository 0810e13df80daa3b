@import dev.millrace.client.operation.BackupOperations.BackupInterval
@import dev.millrace.client.operation.HealthOperations.Protection
@import dev.millrace.console.backup.BackupPages
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.BackupOperations.BackupStatus view
@template.frame.layout(request = request, title = "Backup", content = @`
<div class="page__body">
  <div class="stack" id="backup-state" data-live="/backup" data-topics="store" data-poll>
    <p class="status-line">${BackupPages.summary(view, request)} <span>${view.lastGoodMillis().isEmpty() ? "Fire, theft or a mistaken command could destroy every copy in this store." : "To restore, you need only the backup target and its recovery key."}</span></p>
    @if(view.paused().isPresent())
      @template.backup.paused(request = request, paused = view.paused().get())
    @endif
    @if(view.task().isPresent())
      @template.backup.task(request = request, task = view.task().get())
    @endif
    @for(var target : view.targets())
      @template.backup.target(request = request, target = target)
    @endfor
  </div>
  <div class="row">
    <button class="button ${view.targets().isEmpty() ? "button--primary" : ""}" type="button" hx-get="/backup/new">@template.frame.icon("plus")Back up to a folder</button>
    <button class="button" type="button" hx-get="/backup/new?s3=true">@template.frame.icon("plus")Back up to an S3 server</button>
    !{var last = BackupPages.lastBackup(request);}
    @if(last.has(Protection.NOT_PROTECTED))
      <button class="button" type="button" hx-get="/backup/opt-out">Opt out of backups</button>
    @endif
  </div>
  @if(last.has(Protection.OPTED_OUT))
    <form class="card card--padded stack" method="post" action="/backup/opt-in">
      <p>An administrator has opted out of backups. Millrace doesn’t warn about files that have only one copy.</p>
      <div class="row"><button class="button" type="submit">Turn the warning back on</button></div>
    </form>
  @endif
  !{var interval = view.schedule().interval();}
  @if(!view.targets().isEmpty() || interval != BackupInterval.OFF)
    <form class="card card--padded stack" method="post" action="/backup/schedule">
      <h2>Schedule</h2>
      <div class="field">
        <label for="interval">Frequency</label>
        <select class="input" id="interval" name="interval">
          <option value="OFF">Manual only</option>
          <option value="DAILY" selected="${interval == BackupInterval.DAILY}">Every day</option>
          <option value="HOURLY" selected="${interval == BackupInterval.HOURLY}">Every hour</option>
        </select>
      </div>
      @template.frame.field(label = "Snapshots to keep", name = "keep", value = view.schedule().keep().orElse(""), hint = "7d,4w,12m keeps one snapshot for each of the last 7 days, 4 weeks and 12 months.")
      <div class="row"><button class="button" type="submit">Save schedule</button></div>
    </form>
  @endif
</div>
`)
