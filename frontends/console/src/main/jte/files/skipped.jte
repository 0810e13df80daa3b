<%-- A toast about skipped files, which stays until it is closed. --%>
@param dev.millrace.console.frame.ConsoleRequest request
@param String view
@template.frame.toast(text = view, action = @` `)
