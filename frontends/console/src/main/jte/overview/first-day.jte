@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.overview.GettingStartedChecklist view
@template.frame.layout(request = request, title = "Setup", content = @`<div class="page__body">@template.overview.steps(view)</div>`)
