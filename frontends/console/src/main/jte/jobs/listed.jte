@import dev.millrace.console.jobs.JobSummary
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.live.JobList view
!{var unfinished = view.unfinished().size();}
<div class="page__body" id="jobs" data-live="/live/jobs" data-topics="jobs">
  <h2 class="status-line">${unfinished == 0 ? "No active jobs" : request.formats().count(unfinished, "active job")}</h2>
  @if(view.jobs().isEmpty())
    @template.jobs.none()
  @else
    <ul class="card jobs">
      @for(var job : view.jobs())
        @template.jobs.item(request = request, summary = new JobSummary(job, view.analyses().getOrDefault(job.job().id(), java.util.Optional.empty())), list = view)
      @endfor
    </ul>
  @endif
  @if(view.counts().total() > view.jobs().size())
    <p class="small muted">Showing ${view.jobs().size()} of ${request.formats().number(view.counts().total())} jobs.@if(request.caller().administrator()) <code>millrace jobs --all</code> lists the older ones.@else An administrator can list the older ones.@endif</p>
  @endif
</div>
