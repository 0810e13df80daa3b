@import dev.millrace.console.frame.Breadcrumb
@import dev.millrace.console.jobs.JobLogs
@import dev.millrace.console.jobs.JobSummary
@param dev.millrace.console.frame.ConsoleRequest request
@param JobLogs.Attempts view
!{var formats = request.formats();}
@template.frame.layout(request = request, title = "Attempts", above = java.util.List.of(new Breadcrumb("Jobs", "/jobs"), new Breadcrumb(view.summary().title(), view.summary().url())), content = @`
<div class="page__body">
  <div class="stack">
    @if(view.attempts().isEmpty())
      <div class="empty"><h2>No attempts</h2><p>Each attempt to run a task appears here.</p></div>
    @else
      <div class="card scroll" tabindex="0" role="group" aria-label="Attempts">
        <table class="table table--dense">
          <thead><tr><th scope="col">Task</th><th scope="col">Machine</th><th class="num" scope="col">Size</th><th scope="col">Started</th><th class="num" scope="col">Duration</th><th scope="col">Outcome</th></tr></thead>
          <tbody>
            @for(var attempt : view.attempts())
              <tr>
                <th scope="row">${attempt.task().toString()}</th>
                <td>${view.names().apply(attempt.node())}</td>
                <td class="num">${formats.size(attempt.inputBytes())}</td>
                <td>${formats.time(attempt.startedMillis())}</td>
                <td class="num">${JobSummary.measured(attempt.elapsedMillis())}</td>
                <td>${JobLogs.outcome(attempt)}${attempt.detail().isEmpty() ? "" : ": " + formats.text(attempt.detail())}</td>
              </tr>
            @endfor
          </tbody>
        </table>
      </div>
      <p class="small muted">For large jobs, only the first attempts and later failures or retries are kept.</p>
    @endif
    @if(view.next().isPresent())
      <div class="row"><a class="button push" href="${view.next().get()}" rel="next">Next page@template.frame.icon("right")</a></div>
    @endif
  </div>
</div>
`)
