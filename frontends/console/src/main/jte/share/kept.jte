@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.RetentionOperations.Why view
<p class="small">The file is kept ${view.keptUntilMillis().map(end -> "until " + request.formats().time(end)).orElse("indefinitely")}${view.lifecycle().isPresent() ? ", when a lifecycle rule deletes it" : ""}.</p>
