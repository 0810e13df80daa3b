@param dev.millrace.console.frame.ConsoleRequest request
@param String view
@template.frame.dialog(title = "Set up two-factor authentication", action = "/account/second-factor", submit = "Continue", content = @`
  <input name="name" value="${request.caller().name()}" autocomplete="username" hidden>
  <input type="hidden" name="next" value="/account">
  @template.frame.field(label = "Your password", name = "password", id = "factor-password", type = "password", autocomplete = "current-password")
  <div class="stack" data-step></div>
`)
