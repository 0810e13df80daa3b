@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.BackupOperations.BackupReport view
@template.frame.dialog(title = "What will expire", content = @`
  <ul>
    @for(var note : view.notes())
      <li>${note}</li>
    @endfor
  </ul>
`)
