@import dev.millrace.console.frame.Breadcrumb
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.RuleOperations.RuleList view
@template.frame.layout(request = request, title = "Rules", above = java.util.List.of(new Breadcrumb("Jobs", "/jobs")), content = @`
<div class="page__body">
  <p class="status-line">A rule runs a program for every new file. <span>Open a folder to add one.</span></p>
  @template.rules.cards(request = request, list = view)
</div>
`)
