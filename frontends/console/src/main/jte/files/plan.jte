@param dev.millrace.console.frame.ConsoleRequest request
@param java.util.List<dev.millrace.client.operation.ChangePlan.Item> items
@for(var item : items)
  @template.files.moveItems(request = request, title = item.consequence().heading(), count = item.count(), texts = item.names().stream().map(request.formats()::name).toList())
@endfor
