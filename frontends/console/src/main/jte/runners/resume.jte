<%-- How a runner's run that stopped early goes on. --%>
@import dev.millrace.client.operation.WorkflowOperations.RunState
@import dev.millrace.console.runs.PipelinePages
@import dev.millrace.console.runs.RunPages
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.runs.RunPages.View view
!{var next = view.continuation().orElseThrow();}
<section class="card card--padded row" id="resume" aria-label="Resume">
  @if(next.later().isPresent())
    <p>A later run has continued this one.</p>
    <a class="button push" href="${RunPages.url(next.later().get().id())}">View latest run</a>
  @elseif(next.isQueued())
    <p>Waiting for the runner to resume this run.@if(next.runner().isPresent() && !PipelinePages.isOnline(next.runner().get())) It is offline. Last seen: ${request.formats().time(next.runner().get().lastSeenMillis())}.@endif</p>
  @else
    <p>${view.run().state() == RunState.INTERRUPTED ? "The runner resumes this run when it is back." : "Resuming keeps the finished steps, and runs the rest."}</p>
    @if(next.mayResume())
      <button class="button button--primary push" type="button" hx-post="${view.action("resume")}">@template.frame.icon("again")Resume</button>
    @else
      <p class="muted">Ask ${view.run().owner()} to resume it.</p>
    @endif
  @endif
</section>
