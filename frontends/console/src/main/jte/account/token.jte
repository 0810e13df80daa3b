@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.AccountOperations.Issued view
@template.frame.dialog(title = "Your new token", next = "/account", content = @`
  <p>Copy it now. It won’t be shown again. Anyone who has it can act with your permissions.</p>
  @template.frame.copy(label = view.credential().label(), value = view.token())
`)
