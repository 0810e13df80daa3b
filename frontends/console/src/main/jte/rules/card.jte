@import dev.millrace.console.jobs.RulePages
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.RuleOperations.RuleStatus rule
!{var output = dev.millrace.console.files.Folder.parse(RulePages.path(rule.output()));}
<section class="card card--padded stack job-text" aria-label="Rule ${rule.name()}">
  <p>The rule <a href="${RulePages.url(rule.name())}">${rule.name()}</a>, owned by ${rule.owner()}, runs <code>${rule.program()}</code> on each file in ${request.formats().name(RulePages.path(rule.input()))}. Results are saved in <a href="${output.url()}">${request.formats().name(output.path())}</a>.</p>
  @template.rules.counts(request = request, view = rule)
</section>
