@param dev.millrace.console.frame.ConsoleRequest request
@param String view
@template.frame.dialog(title = "Turn off two-factor authentication", action = "/account/second-factor/remove", submit = "Turn off", danger = true, content = @`
  <p>To switch phones or get new recovery codes, set it up again afterwards.</p>
  @template.frame.field(label = "Your password", name = "password", id = "factor-password", type = "password", autocomplete = "current-password")
  @template.frame.field(label = "Code", name = "code", autocomplete = "one-time-code", hint = "Enter the six-digit code from your authenticator app, or a recovery code.")
`)
