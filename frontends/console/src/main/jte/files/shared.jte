@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.LinkOperations.Link view
@template.frame.dialog(title = "Link created", content = @`
  @template.frame.copy(label = "Link", value = view.url().orElseThrow(), id = "link-" + view.id())
  @template.share.fileEnd(request, view, dev.millrace.console.share.FileExpiry.of(request, view))
  @template.share.localOnly(view.url().orElseThrow())
`)
