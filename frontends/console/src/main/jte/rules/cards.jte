@import dev.millrace.console.jobs.RulePages
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.RuleOperations.RuleList list
@for(var rule : list.rules())
  @template.rules.card(request = request, rule = rule)
@endfor
@for(var rule : list.others())
  <section class="card card--padded stack job-text" aria-label="Rule ${rule.name()}">
    <p>The rule ${rule.name()}, owned by ${rule.owner()}, runs a program on each file in ${RulePages.path(rule.input())}. Results are saved in ${RulePages.path(rule.output())}.${switch (rule.state()) { case PAUSED -> " It is paused."; case BLOCKED -> " It is blocked, so new files are waiting."; case IDLE, WORKING -> ""; }}</p>
  </section>
@endfor
