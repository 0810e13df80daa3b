@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.jobs.JobPages.State view
!{var summary = view.summary();}
!{var job = summary.job();}
!{var succeeded = job.state() == dev.millrace.model.JobState.SUCCEEDED;}
<div class="row" id="job-actions">
  @if(!summary.ended())
    <button class="button" id="cancel" type="button" hx-get="${summary.url()}/cancel">Cancel job</button>
  @elseif(job.step().isEmpty())
    @if(summary.canRetryFailed())
      <button class="button" id="retry" type="button" hx-post="${summary.url()}/retry">@template.frame.icon("again")${job.failures().isEmpty() ? "Store result" : "Retry failed tasks"}</button>
    @endif
    @if(summary.editUrl().isPresent())
      <a class="button ${succeeded ? "" : "button--primary"}" id="edit" href="${summary.editUrl().get()}">@template.frame.icon("rename")Edit and run again</a>
    @endif
    @if(!succeeded || (view.result().isEmpty() && job.files().isEmpty()))
      <button class="button" id="again" type="button" hx-post="${summary.url()}/again">@template.frame.icon("run")Run again</button>
    @endif
    @if(summary.fitsForm())
      <a class="button" id="reuse" href="${summary.url()}/reuse">@template.frame.icon("folder")Run on other files</a>
    @endif
    @if(summary.fitsForm() || job.spec().program().isAnalysis())
      <a class="button" id="automate" href="${summary.url()}/automate">@template.frame.icon("again")Automate</a>
    @endif
  @endif
  @if(job.keptBytes().isPresent())
    <button class="button" id="discard" type="button" hx-get="${summary.url()}/cancel">Discard kept output (${request.formats().size(job.keptBytes().get())})</button>
  @endif
  @if(request.caller().administrator())
    <a class="button button--quiet push" href="${summary.url()}/attempts">Attempts</a>
  @endif
</div>
