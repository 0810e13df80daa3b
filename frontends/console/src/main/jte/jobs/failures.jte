@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.jobs.JobPages.State view
<section class="stack" id="failures" aria-labelledby="failures-title">
  <h2 class="sr-only" id="failures-title">Failed tasks</h2>
  @for(var failure : view.summary().job().failures())
    <div class="notice notice--error">
      <span class="notice__mark">@template.frame.icon("error")</span>
      <div class="notice__text job-text">
        <h3>Task ${failure.task().toString()} failed · ${view.names().apply(failure.node())}</h3>
        <p>${request.formats().name(view.summary().plain(failure.message()))}</p>
        @if(!failure.log().isBlank())
          <details open><summary>Last lines of standard error</summary><pre class="job-log">${String.join("\n", failure.lastLines())}</pre></details>
        @endif
      </div>
    </div>
  @endfor
</section>
