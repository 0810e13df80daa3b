@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.frame.Problem view
<p class="muted">${view.text()}</p>
