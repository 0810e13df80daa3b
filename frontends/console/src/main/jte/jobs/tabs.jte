@param dev.millrace.console.jobs.JobSummary summary
@param dev.millrace.console.frame.ConsoleRequest request
@param String current
<nav class="tabs" id="tabs" aria-label="Job sections">
  <a href="${summary.url()}" aria-current="${current.equals("progress") ? "page" : null}">Progress</a>
  <a href="${summary.url()}/log" aria-current="${current.equals("log") ? "page" : null}">Log</a>
  @if(request.caller().administrator())
    <a href="${summary.url()}/attempts" aria-current="${current.equals("attempts") ? "page" : null}">Attempts</a>
  @endif
</nav>
