@import dev.millrace.console.jobs.RulePages
@param dev.millrace.console.frame.Visit visit
@param dev.millrace.client.operation.RuleOperations.RuleDetails view
!{var url = RulePages.url(view.rule().name());}
!{var stopped = switch (view.rule().state()) { case PAUSED, BLOCKED -> true; case IDLE, WORKING -> false; };}
@template.frame.layout(visit = visit, title = view.rule().name(), above = java.util.List.of(new dev.millrace.console.frame.Crumb("Rules", "/rules")), content = @`
<div class="page__body">
  @template.rules.card(visit = visit, rule = view.rule())
  <div class="row">
    <button class="button" type="button" hx-post="${url}/${stopped ? "resume" : "pause"}">${stopped ? "Resume" : "Pause"}</button>
    <button class="button" type="button" hx-post="${url}/retry">Retry</button>
    <button class="button" type="button" hx-get="${url}/remove">Remove</button>
  </div>
  @template.rules.files(title = "Failed", bucket = view.definition().bucket(), files = view.failures())
  @template.rules.files(title = "Waiting for other files", bucket = view.definition().bucket(), files = view.incomplete())
</div>
`)
