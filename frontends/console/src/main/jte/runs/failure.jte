<%-- The step that failed, and how to resume the run. --%>
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.runs.RunPages.View view
!{var formats = request.formats();}
!{var step = view.steps().page().failedStep().orElse(null);}
@if(step != null)
  <section class="card" id="failed-step" aria-labelledby="failed-step-title">
    <div class="card__head">
      <h2 class="job-text" id="failed-step-title">Failed step: ${formats.name(step.name())}</h2>
      @template.runs.badge(dev.millrace.console.runs.RunBadge.of(step))
      @if(step.job().isPresent())<a class="small push" href="/jobs/${step.job().get().toString()}">Details</a>@endif
    </div>
    <div class="log-part">
      <p class="muted job-text">${formats.text(step.failure().orElse("It failed after " + dev.millrace.console.jobs.JobSummary.measured(view.steps().elapsedMillis(step)) + "."))}</p>
      @for(var log : view.failedStepLog().stream().flatMap(it -> it.logs().stream()).toList())
        @if(log.content().isPresent())
          @template.jobs.terminal(text = log.content().get().text(), id = "failed-step-log-" + log.name().tried(), label = "Log of the failed step, attempt " + log.name().tried())
        @endif
      @endfor
    </div>
  </section>
@endif
!{var details = view.run().details().orElse(null);}
@if(details != null && details.resumeCommand().isPresent())
  <div class="job-details" id="resume">
    @template.jobs.code(label = "To resume the run, enter this command on " + details.host(), id = "resume-command", text = details.resumeCommand().get())
  </div>
@endif
