@param dev.millrace.console.frame.Visit visit
@param dev.millrace.client.operation.SignInAdminOperations.SignInReport view
@template.frame.dialog(title = view.ok() ? "The test has passed" : "Something is wrong", content = @`
  <ul class="stack findings">
    @for(var finding : view.findings())
      <li><span class="badge badge--${finding.ok() ? "ok" : "bad"}">${finding.ok() ? "Good" : "Wrong"}</span> ${finding.text()}</li>
    @endfor
  </ul>
  <p class="muted small">A test saves nothing.</p>
`)
