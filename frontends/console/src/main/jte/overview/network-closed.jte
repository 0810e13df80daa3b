<%-- Shown to an administrator who has disabled network access from another computer, and can't load another page. --%>
@param dev.millrace.console.frame.ConsoleRequest request
@param String view
@template.frame.dialog(title = "Network access is disabled", content = @`
  <p>This computer can no longer reach Millrace. To enable access again, open the console on the computer that runs Millrace, and choose Settings, then Network access.</p>
`)
