@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.files.Selection selection
!{var example = selection.keptPath();}
@if(example.isPresent())
  <p>Some items have the same name, so their folder names are included, as in <b>${request.formats().name(example.get())}</b>.</p>
@endif
