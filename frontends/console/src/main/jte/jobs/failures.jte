@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.jobs.JobPages.State view
!{var job = view.summary().job();}
!{var formats = request.formats();}
<section class="stack" id="failures" aria-labelledby="failures-title">
  <h2 class="sr-only" id="failures-title">Failed tasks</h2>
  !{var outcome = new dev.millrace.console.jobs.FailedJob(job);}
  @for(var group : outcome.groups())
    !{var failure = group.first();}
    !{var text = group.text();}
    !{var location = group.location();}
    <div class="notice notice--error">
      <span class="notice__mark">@template.frame.icon("error")</span>
      <div class="notice__text job-text">
        @if(text.advice().isEmpty())
          <h3>${location.isEmpty() ? "A task failed" : formats.text(location)}</h3>
          <p>${formats.text(text.title())}</p>
        @else
          <h3>${formats.text(text.title())}</h3>
          @if(!location.isEmpty())<p>${formats.text(location)}</p>@endif
          <p>${formats.text(text.advice())}</p>
        @endif
        @if(!failure.log().isBlank())
          <%-- With a single task, the same lines are in the log below. --%>
          <details open="${view.summary().progress().piecesTotal() > 1}"><summary>Last lines of standard error</summary>@template.jobs.terminal(text = failure.log(), id = "failure-" + failure.task(), label = "Last lines of task " + failure.task())</details>
        @endif
        <details><summary>Technical details</summary>Task ${failure.task().toString()}, attempt ${failure.attempt()} · ${view.names().apply(failure.node())}<br>${formats.text(failure.message())}</details>
      </div>
    </div>
  @endfor
  @if(outcome.unlistedFailures() > 0)
    <p class="small muted">Details are kept for the first ${job.failures().size()} failures, but not for the other ${formats.number(outcome.unlistedFailures())}.</p>
  @endif
</section>
