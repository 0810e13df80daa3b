@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.AuditOperations.Verification view
@template.frame.dialog(title = view.intact() ? "Audit log verified" : "Verification failed", content = @`
  @for(var problem : view.problems())
    <p class="field__error">${problem}</p>
  @endfor
  <p class="job-text">Entries: ${request.formats().number(view.entries())}. Save this hash outside Millrace, so that you can check it later with <code>millrace audit verify --head</code>: <code>${view.head()}</code></p>
  @for(var limit : view.unproven())
    <p class="muted">This can’t prove ${limit}.</p>
  @endfor
`)
