<%-- The rows of a job list. The steps of a workflow run share one row. --%>
@import dev.millrace.console.runs.JobRow
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.live.JobList list
@param int limit = Integer.MAX_VALUE
@param boolean excerpt = false
!{var formats = request.formats();}
@for(var row : JobRow.of(list).stream().limit(limit).toList())
  @if(row instanceof JobRow.OfJob job)
    @template.jobs.item(request = request, summary = job.summary(), list = list, excerpt = excerpt)
  @elseif(row instanceof JobRow.OfRun run)
    <li id="run-${run.id()}">
      <h3><a href="${dev.millrace.console.runs.RunPages.url(run.id())}">${formats.name(run.name())} <span class="muted">workflow${run.folder().isEmpty() ? "" : " in " + formats.name(run.folder())}</span></a>
        @template.runs.badge(run.badge())
      </h3>
      <p>
        <span>${formats.time(run.startedMillis())}</span>
        @if(request.caller().administrator() || !run.owner().equals(request.caller().name()))
          <span>${run.owner()}</span>
        @endif
      </p>
    </li>
  @endif
@endfor
