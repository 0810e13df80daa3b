<%-- The update for a Log tab that was opened with release 0.6. --%>
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.jobs.JobPages.State view
@template.jobs.logged(request = request, summary = view.summary(), view = view.logs())
