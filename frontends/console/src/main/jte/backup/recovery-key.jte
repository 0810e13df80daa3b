@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.BackupOperations.AddedTarget view
@template.frame.dialog(title = "Save the recovery key", action = dev.millrace.console.backup.BackupPages.url("begin", view.target()), submit = "Start first backup", next = "/backup", content = @`
  <p>You can’t restore without this key, and it won’t be shown again. Anyone with both the key and the backup can read all files. Store it somewhere other than this machine.</p>
  @template.frame.copy(label = "Recovery key", value = view.recoveryKey().orElseThrow())
  <p>To write it down: <code>${view.recoveryKey().orElseThrow().replace('-', ' ')}</code></p>
  @for(var warning : view.warnings())
    <p><b>Warning:</b> ${warning}.</p>
  @endfor
  <label class="check"><input type="checkbox" name="saved" required>I have saved the key elsewhere</label>
  <label class="check"><input type="checkbox" name="daily" checked>Back up at least once a day</label>
`)
