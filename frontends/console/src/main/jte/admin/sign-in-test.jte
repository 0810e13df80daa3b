@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.SignInAdminOperations.SignInReport view
@template.frame.dialog(title = view.ok() ? "Test passed" : "Test failed", content = @`
  <ul class="stack findings">
    @for(var finding : view.findings())
      @if(finding.warning().orElse(false))
        <li><span class="badge badge--warn">Warning</span> ${finding.text()}</li>
      @else
        <li><span class="badge badge--${finding.ok() ? "ok" : "bad"}">${finding.ok() ? "Passed" : "Failed"}</span> ${finding.text()}</li>
      @endif
    @endfor
  </ul>
  <p class="muted small">Testing doesn’t save your settings.</p>
`)
