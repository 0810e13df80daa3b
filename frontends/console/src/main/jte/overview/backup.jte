@import dev.millrace.console.backup.BackupPages
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.BackupOperations.BackupStatus view
<a href="/backup">${BackupPages.summary(view, request)}</a>
@if(view.paused().isPresent())
  <div id="pause" hx-swap-oob="true">
    <div class="notice notice--warn">
      <span class="notice__mark">@template.frame.icon("warning")</span>
      <div class="notice__text">
        <p><b>This store is paused.</b> Expiry, automatic jobs and alerts are suspended until you confirm the restore.</p>
        <p><a href="/backup">Review the restore</a></p>
      </div>
    </div>
  </div>
@endif
