@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.jobs.ResultActions.SaveDialog view
@template.frame.dialog(title = "Save to Files", action = view.action(), submit = "Save", content = @`
@template.frame.field(label = "Name", name = "name", value = view.name())
@template.files.picker(request = request, view = view.picker())
`)
