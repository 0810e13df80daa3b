@param dev.millrace.console.frame.ConsoleRequest request
@param String view
@template.account.gate(title = "Sign in", content = @`
  <h1 class="voice">Insecure connection</h1>
  <p>You can’t sign in here because the connection is not encrypted, so others on the network could read your password.</p>
  <a class="button button--primary button--large" href="${view}">Continue with HTTPS</a>
  <p class="muted small">If your browser then warns about the certificate, ask your administrator.</p>
`)
