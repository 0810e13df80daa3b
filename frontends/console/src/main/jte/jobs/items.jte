<%-- The rows of a job list. The steps of a workflow run share one row. --%>
@import dev.millrace.console.jobs.WorkflowRun
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.live.JobList list
@param int limit = Integer.MAX_VALUE
@param boolean excerpt = false
@for(var summary : WorkflowRun.rows(list).stream().limit(limit).toList())
  !{var run = WorkflowRun.of(summary, list).orElse(null);}
  @if(run == null)
    @template.jobs.item(request = request, summary = summary, list = list, excerpt = excerpt)
  @else
    <li id="run-${run.name()}">
      <h3><a href="${run.url()}">Workflow <span class="muted">${run.name()}</span></a>
        @if(run.active())
          <span class="badge badge--live">@template.frame.icon("jobs")Running</span>
        @elseif(run.steps().getFirst().failed())
          <span class="badge badge--bad">@template.frame.icon("error")Has failed steps</span>
        @endif
      </h3>
      <p>
        <span>${run.complete() ? "Steps" : "Steps in this list"}: ${run.counts()}${summary.ended() ? " · " + request.formats().time(summary.job().endedMillis()) : ""}</span>
        @if(request.caller().administrator())
          <span>${summary.owner()}</span>
        @endif
      </p>
    </li>
  @endif
@endfor
