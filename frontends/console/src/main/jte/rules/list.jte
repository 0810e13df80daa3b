@import dev.millrace.console.frame.Breadcrumb
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.RuleOperations.RuleList view
@template.frame.layout(request = request, title = "Rules", above = java.util.List.of(new Breadcrumb("Jobs", "/jobs")), content = @`
<div class="page__body">
  <p class="status-line">A rule runs a program on every new file. <span>To create one, open a folder and choose Automate.</span></p>
  @template.rules.cards(request = request, list = view)
</div>
`)
