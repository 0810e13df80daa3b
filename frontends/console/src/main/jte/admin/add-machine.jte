@param dev.millrace.console.frame.ConsoleRequest request
@param java.util.Optional<String> view
@template.frame.dialog(title = "Add machine", content = @`
  @if(view.isPresent())
    <p>Install Millrace on the new machine and run this command there. The command can be used once and expires in an hour. Keep it secret, because it gives access to all files.</p>
    @template.frame.copy(label = "Command", value = view.get())
  @else
    <p>This machine isn't part of a cluster yet. Stop Millrace and restart it with the command below, replacing ADDRESS with this machine's network address. Your files and accounts are kept. Then return to this page.</p>
    @template.frame.copy(label = "Command", value = "millrace up --cluster --listen ADDRESS")
  @endif
`)
