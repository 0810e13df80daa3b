@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.VolunteerOperations.Invitation view
@template.frame.dialog(title = "Invitation for " + view.name(), content = @`
  <p>Install Millrace on the PC, and run this command there. It is shown only once. Keep it secret, because anyone who has it can receive job input data.</p>
  @template.frame.copy(label = "Command", value = view.command())
  <p>The owner can add limits, for example <code>--cores 1.5 --memory 1GiB --hours 18-08 --only-when-idle</code>.</p>
  @if(view.url().startsWith("http:"))
    <p>This address works only on this machine. For other PCs, <a href="/network">enable network access</a> and create a new invitation.</p>
  @endif
`)
