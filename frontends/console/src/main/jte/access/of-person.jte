@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.AccessOperations.AccessReport view
@template.access.entries(request = request, title = "Effective access", report = view, user = request.path("name"))
