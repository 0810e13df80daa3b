@param dev.millrace.console.frame.ConsoleRequest request
@param String view
@template.frame.dialog(title = "New account", action = "/people/users", submit = "Create account", content = @`
  @template.frame.field(label = "Username", name = "name", hint = "3 to 63 lowercase letters, digits, hyphens and dots. A bucket with the same name is created.")
  @template.frame.field(label = "Full name", name = "full-name", required = false)
  @template.frame.field(label = "Email address", name = "email", required = false)
  <div class="dialog__pair">
    <div class="field"><label for="new-password">Password</label><input class="input" id="new-password" name="new-password" type="password" autocomplete="new-password" aria-describedby="invite-hint"></div>
    <div class="field"><label for="repeated">Confirm password</label><input class="input" id="repeated" name="repeated" type="password" autocomplete="new-password"></div>
  </div>
  <p class="field__hint" id="invite-hint">Leave the password empty to get a link that lets the person choose one.</p>
  @template.admin.role()
`)
