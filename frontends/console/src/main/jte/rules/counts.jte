@import dev.millrace.console.frame.ButtonLabels
@import dev.millrace.console.jobs.RulePages
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.RuleOperations.RuleStatus view
!{var formats = request.formats();}
!{var state = switch (view.state()) { case IDLE -> view.failed() == 0 ? "Watching" : view.done() == 0 && view.waiting() == 0 ? "All files failed" : "Some files failed"; case WORKING -> "Running"; case PAUSED -> "Paused"; case BLOCKED -> "Blocked"; };}
<div class="row" hx-get="/live${RulePages.url(view.name())}" hx-trigger="every 2s" hx-target="this" hx-swap="outerHTML" hx-push-url="false">
  <span class="badge ${view.problem().isPresent() || view.failed() > 0 ? "badge--bad" : state.equals("Paused") ? "badge--warn" : "badge--live"}">${state}</span>
  <span>${formats.number(view.waiting())} waiting, ${formats.number(view.running())} running, ${formats.number(view.done())} done, ${formats.number(view.failed())} failed</span>
  @if(view.problem().isPresent())
    !{var problem = dev.millrace.console.frame.FailureText.of(view.problem().get(), view.errorInfo());}
    <p>Problem: ${request.caller().administrator() && problem.advice().isEmpty() ? ButtonLabels.of(view.problem().get()) + "." : problem.sentences()}</p>
  @endif
  @if(view.note().isPresent())
    <p class="muted">Note: ${ButtonLabels.of(view.note().get())}.</p>
  @endif
</div>
