<%-- A job in a list. --%>
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.jobs.JobSummary summary
@param dev.millrace.console.live.JobList list
@param boolean excerpt = false
!{var job = summary.job();}
!{var runs = !summary.ended() && summary.waiting().isEmpty();}
!{var inputs = list.inputs().getOrDefault(job.id(), "");}
<li id="job-${job.id().toString()}">
  <h3><a href="${summary.url()}">${summary.title()}@if(!inputs.isBlank()) <span class="muted">on ${request.formats().name(inputs)}</span>@endif</a>
    @if(runs)
      <span class="num small">${summary.percent().map(it -> it + "%").orElse("Running")}</span>
    @else
      <span class="badge badge--${summary.tone()}">@template.frame.icon(summary.icon())${summary.state()}</span>
    @endif
  </h3>
  @if(excerpt && !summary.excerpt().isEmpty() && !summary.excerpt().equals(summary.title()))
    <code class="muted job-text">${summary.excerpt()}</code>
  @endif
  @if(runs)
    <progress aria-label="${summary.title()}" max="100" value="${summary.percent().orElse(null)}"></progress>
  @endif
  <p>
    @if(summary.ended())
      <span>${request.formats().time(job.endedMillis())}${summary.progress().stage() == 0 && summary.progress().inputBytesTotal() > 0 ? " · " + request.formats().size(summary.progress().inputBytesTotal()) : ""}</span>
    @else
      <span>${summary.waiting().isPresent() ? "Waiting for a machine" : summary.timeLeft()}</span>
    @endif
    @if(request.caller().administrator())
      <span>${summary.owner()}</span>
    @endif
  </p>
</li>
