@param dev.millrace.console.frame.ConsoleRequest request
@param String view
@template.frame.field(label = "Code", name = "code", id = "second-step-code", autocomplete = "one-time-code", autofocus = true, hint = "Enter the six-digit code from your authenticator app, or a recovery code.")
