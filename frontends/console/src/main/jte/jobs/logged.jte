<%-- What the tasks of a job wrote to standard error. --%>
@import dev.millrace.console.files.Folder
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.jobs.JobSummary summary
@param dev.millrace.console.jobs.JobLogs.Logs view
!{var formats = request.formats();}
<section class="card" id="logs" aria-labelledby="logs-title">
  <div class="card__head">
    <h2 id="logs-title">Log</h2>
    @if(view.partial())
      <a class="small push" href="${summary.url()}">Show from the first task</a>
    @endif
  </div>
  @for(var log : view.logs())
    !{var id = "log-" + log.name().task() + "-" + log.name().tried();}
    @if(log.content().isEmpty())
      <div id="${id}" data-unchanged></div>
    @else
      !{var content = log.content().get();}
      !{var title = "Task " + log.name().task() + (log.name().tried() > 1 ? ", attempt " + log.name().tried() : "");}
      <div class="log-part" id="${id}">
        <div class="row">
          <h3 class="job-text">${formats.name(content.input().replaceFirst("^mr://", ""))} <span class="muted">${title}</span></h3>
          @if(log.file().isPresent())
            <a class="small push" href="${Folder.urlOf(log.file().get(), "/download")}" hx-boost="false" aria-label="Download the log of ${title}">Download</a>
          @elseif(!summary.ended())
            <span class="badge badge--live push">Running</span>
          @endif
        </div>
        @if(content.offset() > 0)
          <p class="small muted">The first ${formats.size(content.offset())} were dropped. Only the last ${formats.size(dev.millrace.model.task.TaskLog.MAX_BYTES)} of a task’s log are kept.</p>
        @endif
        @template.jobs.terminal(text = content.text(), id = id + "-text", label = "Log of " + title)
      </div>
    @endif
  @endfor
  @if(view.logs().isEmpty())
    <p class="card--padded muted">${summary.ended() ? "Nothing was written to standard error." : "Anything that a task writes to standard error appears here."}</p>
  @endif
  @if(view.hidden() > 0 || view.next().isPresent())
    <div class="card__foot row">
      @if(view.hidden() > 0)
        <p>The logs of ${formats.count(view.hidden(), "more running task")} aren’t shown. Open them under Running tasks.</p>
      @endif
      @if(view.next().isPresent())
        <a class="button push" href="${view.next().get()}" rel="next">More tasks@template.frame.icon("right")</a>
      @endif
    </div>
  @endif
</section>
