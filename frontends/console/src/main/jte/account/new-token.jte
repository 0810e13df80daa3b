@param dev.millrace.console.frame.ConsoleRequest request
@param String view
@template.frame.dialog(title = "New token", action = "/account/tokens", submit = "Create token", content = @`
  @template.frame.field(label = "Name", name = "label", hint = "Describe what it is for, for example “nightly backup”.")
  @template.account.keyLimit()
  <div class="field">
    <label for="token-days">Expires</label>
    <select class="input" id="token-days" name="days"><option value="30">In 30 days</option><option value="365">In 365 days</option><option value="">Never</option></select>
  </div>
`)
