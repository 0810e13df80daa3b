<%-- The part of the Log tab that changes while the job runs. --%>
@import dev.millrace.console.files.Folder
@import dev.millrace.console.jobs.JobLogs
@param dev.millrace.console.frame.ConsoleRequest request
@param JobLogs.Logs view
<div class="stack" id="logs" data-live="${view.summary().ended() ? null : view.liveUrl()}" data-topics="jobs" data-poll>
  @for(var task : view.running())
    <section class="card card--padded stack" id="live-${task.id().toString()}">
      <h2 class="job-text">Task ${task.task().toString()}, attempt ${task.attempt()} <span class="muted">${request.formats().name(task.input())}</span> <span class="badge badge--live">Running</span></h2>
      <pre class="job-log">${JobLogs.lastLines(task)}</pre>
    </section>
  @endfor
  @if(view.unchanged())
    <div id="stored-logs" data-unchanged></div>
  @elseif(!view.logs().isEmpty())
    <div class="stack" id="stored-logs">
      @for(var log : view.logs())
        <section class="card card--padded stack">
          <h2 class="job-text">Task ${log.task()}, attempt ${log.attempt()} <span class="muted">${request.formats().name(log.input())}</span></h2>
          @if(!log.whole())
            <p class="small muted">Only the last lines are shown. <a href="${Folder.urlOf(log.file(), "/download")}" hx-boost="false">Download log</a></p>
          @endif
          <pre class="job-log">${log.text()}</pre>
        </section>
      @endfor
    </div>
  @elseif(view.running().isEmpty())
    <div class="empty">
      <h2>No log output</h2>
      <p>Anything that a task writes to standard error appears here.</p>
    </div>
  @endif
  @if(view.next().isPresent())
    <div class="row"><a class="button push" href="${view.next().get()}" rel="next">Next page@template.frame.icon("right")</a></div>
  @endif
</div>
