<%-- The part of a workflow run's page that changes. --%>
@import dev.millrace.console.jobs.JobSummary
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.jobs.WorkflowPages.View view
!{var formats = request.formats();}
!{var run = view.run();}
<div class="page__body" id="workflow" data-live="${view.liveUrl()}" data-topics="jobs" data-poll="${run.active() ? "true" : null}">
  <p class="status-line">${run.complete() ? "" : "The latest "}${formats.count(run.steps().size(), "step")} <span>· ${run.counts()}</span></p>
  <div class="stack">
    <section class="card" id="steps" aria-labelledby="steps-title">
      <div class="card__head"><h2 id="steps-title">Steps</h2><span class="small muted">Choose a step to see its log.</span></div>
      <div class="scroll job-steps" tabindex="0" role="group" aria-labelledby="steps-title">
        <table class="table table--dense">
          <thead><tr><th scope="col">Step</th><th scope="col">State</th><th scope="col">Machine</th><th class="num" scope="col">Duration</th><th class="num" scope="col">CPU time</th><th class="num" scope="col">Memory</th></tr></thead>
          <tbody>
            @for(var row : view.rows())
              !{var step = row.summary();}
              !{var queued = !step.ended() && row.machine().isEmpty();}
              <tr id="step-${step.job().id().toString()}">
                <th class="job-text" scope="row"><a href="${view.url(step)}" aria-current="${step.job().id().equals(view.selected().job().id()) ? "true" : null}">${formats.name(step.title())}</a></th>
                <td><span class="badge badge--${queued ? "plain" : step.tone()}">@template.frame.icon(queued ? "clock" : step.icon())${queued ? "Queued" : step.state()}${step.exitStatus() == 0 ? "" : ", exit code " + step.exitStatus()}</span></td>
                <td>${row.machine().isEmpty() ? "–" : row.machine()}</td>
                <td class="num">${row.machine().isEmpty() ? "–" : JobSummary.measured(row.elapsedMillis())}</td>
                <td class="num">${row.cpuMillis() == 0 ? "–" : JobSummary.measured(row.cpuMillis())}</td>
                <td class="num">${row.memoryBytes() == 0 ? "–" : formats.size(row.memoryBytes())}</td>
              </tr>
            @endfor
          </tbody>
        </table>
      </div>
      @if(view.next().isPresent())
        <div class="card__foot row"><a class="button push" href="${view.next().get()}" rel="next">More steps@template.frame.icon("right")</a></div>
      @endif
    </section>
    <div class="row" id="step-title">
      <h2 class="job-text">${formats.name(view.selected().title())}</h2>
      <a class="button push" href="${view.selected().url()}">Details</a>
    </div>
    @template.jobs.logged(request = request, summary = view.selected(), view = view.logs())
  </div>
</div>
