@import dev.millrace.client.operation.WorkflowOperations.StepState
@import dev.millrace.console.jobs.JobSummary
@import dev.millrace.console.runs.RunBadge
@import dev.millrace.console.runs.RunStepTable
@import java.util.Optional
@param dev.millrace.console.frame.ConsoleRequest request
@param RunStepTable view
!{var formats = request.formats();}
!{var counts = view.counts();}
<%-- Links with hx-get keep the table in view, whereas other links scroll to the top. --%>
<section class="card" id="steps" aria-labelledby="steps-title" hx-select="#workflow" hx-target="#workflow" hx-swap="outerHTML show:#steps:top" hx-push-url="true">
  <div class="card__head">
    <h2 id="steps-title">Steps</h2>
    @if(!view.showsSteps())<span class="small muted">Choose a process to see its steps.</span>@endif
    <nav class="tabs tabs--wrapped push" aria-label="Steps to show">
      <a href="${view.url(Optional.empty(), Optional.empty())}" hx-get="${view.url(Optional.empty(), Optional.empty())}" aria-current="${view.filtered() ? null : "true"}">All</a>
      @for(var state : view.notableStates())
        <a href="${view.url(Optional.empty(), Optional.of(state))}" hx-get="${view.url(Optional.empty(), Optional.of(state))}" aria-current="${view.filter().state().equals(Optional.of(state)) ? "true" : null}">${state == StepState.RUNNING ? "Running" : state == StepState.FAILED ? "Failed" : "Retried"}</a>
      @endfor
    </nav>
  </div>
  @if(view.processes().isEmpty())
    <p class="card--padded muted">${counts.total() > 0 ? "No steps match." : view.run().endedMillis().isEmpty() ? "No step has been sent to the cluster yet." : "No step ran on the cluster."}</p>
  @else
    <table class="table run-steps">
      <thead><tr><th scope="col">Process and step</th><th scope="col">State</th><th scope="col">Timeline (${JobSummary.duration(view.elapsedMillis())})</th><th scope="col">CPU time</th><th scope="col">Peak memory</th></tr></thead>
      @for(var process : view.processes())
        !{var span = view.bar(process.submittedMillis(), process.endedMillis());}
        !{var scope = RunStepTable.scopeOf(process.name());}
        <tbody>
          <tr class="run-steps__process">
            <th scope="rowgroup"><a href="${view.url(Optional.of(process.name()), Optional.empty())}" hx-get="${view.url(Optional.of(process.name()), Optional.empty())}">${formats.name(process.name().substring(scope.length()))}</a>@if(!scope.isEmpty()) <small class="muted">${formats.name(scope.substring(0, scope.length() - 1))}</small>@endif</th>
            <td>${RunStepTable.describe(process.steps(), formats)}</td>
            <td class="run-steps__time">${JobSummary.measured(Math.max(0, process.endedMillis().orElse(view.nowMillis()) - process.submittedMillis()))}
              <svg aria-hidden="true"><rect class="bar--${process.steps().failed() > 0 ? "bad" : process.steps().active() > 0 ? "live" : "ok"}" x="${span.x()}" width="${span.width()}" height="100%" rx="2"/></svg>
            </td>
            @template.runs.usage("CPU time", process.cpuMillis(), process.requestedCpuMillis(), JobSummary::measured)
            @template.runs.usage("Memory", process.memoryBytes(), process.requestedMemoryBytes(), formats::size)
          </tr>
          @for(var step : view.stepsOf(process))
            !{var badge = RunBadge.of(step);}
            !{var queued = view.bar(step.submittedMillis(), step.startedMillis().or(step::endedMillis));}
            <tr class="run-steps__step" id="step-${step.number()}">
              <th scope="row">@if(step.job().isPresent())<a href="/jobs/${step.job().get().toString()}">${formats.name(RunStepTable.shortName(step))}</a>@else${formats.name(RunStepTable.shortName(step))}@endif</th>
              <td>@template.runs.badge(badge)</td>
              <td class="run-steps__time">${step.startedMillis().isEmpty() ? "Not started" : JobSummary.measured(view.elapsedMillis(step))} <span class="muted">${view.machine(step).map(it -> "· " + it).orElse("")}</span>
                <svg aria-hidden="true">
                  <rect class="bar--queued" x="${queued.x()}" width="${queued.width()}" height="100%" rx="2"/>
                  @if(step.startedMillis().isPresent())
                    !{var ran = view.bar(step.startedMillis().get(), step.endedMillis());}
                    <rect class="bar--${badge.tone()}" x="${ran.x()}" width="${ran.width()}" height="100%" rx="2"/>
                  @endif
                </svg>
              </td>
              @template.runs.usage("CPU time", step.cpuMillis(), view.requestedCpuMillis(step), JobSummary::measured)
              @template.runs.usage("Memory", step.memoryBytes(), step.requestedMemoryBytes(), formats::size)
            </tr>
          @endfor
        </tbody>
      @endfor
    </table>
    <div class="card__foot row">
      <p>CPU time and memory are compared with what was requested. Steps that the engine reused or ran itself aren’t listed.${view.showsSteps() ? " Grey bars show the time in the queue." : ""}</p>
      @if(view.showsSteps() && (view.previous().isPresent() || view.next().isPresent()))
        <span class="push num">${formats.number(view.from() + 1)}–${formats.number(view.from() + view.page().steps().size())} of ${formats.number(view.page().total())}</span>
        <a class="button" href="${view.previous().orElse(null)}" hx-get="${view.previous().orElse(null)}" rel="prev">@template.frame.icon("left")Previous</a>
        <a class="button" href="${view.next().orElse(null)}" hx-get="${view.next().orElse(null)}" rel="next">Next@template.frame.icon("right")</a>
      @endif
    </div>
  @endif
</section>
