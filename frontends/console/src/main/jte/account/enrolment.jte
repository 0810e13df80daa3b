@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.account.SecondFactorForms.Enrolment view
<p>To set up two-factor authentication, scan this code with an authenticator app on your phone.</p>
<svg class="qr" viewBox="0 0 ${view.size()} ${view.size()}" role="img" aria-label="QR code with your key" shape-rendering="crispEdges"><rect width="100%" height="100%" fill="#fff"/><path d="${view.path()}" fill="#000"/></svg>
<p class="muted small">Or type this key into the app:<br><code data-secret>${view.secret()}</code></p>
<input type="hidden" name="enrolling">
@template.frame.field(label = "Code", name = "code", id = "first-code", autocomplete = "one-time-code", autofocus = true, hint = "Enter the six-digit code that the app shows.")
