@param dev.millrace.console.frame.ConsoleRequest request
@param String view
@template.frame.dialog(title = "New access key", action = "/account/access-keys", submit = "Create key", content = @`
  @template.frame.field(label = "Name", name = "label", hint = "Describe what it is for, for example “restic on my laptop”.")
  @template.account.keyLimit()
  <div class="field">
    <label for="key-days">Expires</label>
    <select class="input" id="key-days" name="days"><option value="">Never</option><option value="30">In 30 days</option><option value="365">In 365 days</option></select>
  </div>
`)
