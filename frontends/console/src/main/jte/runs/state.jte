<%-- The part of a workflow run's page that changes. --%>
@import dev.millrace.console.files.Folder
@import dev.millrace.console.frame.Url
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.runs.RunPages.View view
!{var formats = request.formats();}
!{var run = view.run();}
<div class="page__body run" id="workflow" data-live="${view.liveUrl().orElse(null)}" data-topics="jobs" data-poll="${view.polls() ? "true" : null}">
  @template.runs.outcome(request = request, view = view)
  @if(view.continuation().isPresent())
    @template.runners.resume(request = request, view = view)
  @endif
  @if(view.stoppedEarly())
    @template.runs.log(view = view)
    @template.runs.failure(request = request, view = view)
  @endif
  @if(view.results().isPresent())
    @template.runs.results(request = request, view = view.results().get())
  @elseif(run.folder().isPresent())
    <div id="results-so-far" data-keep hx-preserve><p class="card card--padded muted" hx-get="${Url.of("/live/jobs/workflow-results", "run", run.id())}" hx-trigger="load" hx-target="this" hx-swap="outerHTML">Loading results…</p></div>
  @endif
  @template.runs.steps(request = request, view = view.steps())
  @if(!view.stoppedEarly())
    @template.runs.log(view = view)
  @endif
  @if(run.folder().isPresent() && !view.running())
    <section class="card card--padded stack" id="space" aria-labelledby="space-title" data-keep>
      <h2 id="space-title">Intermediate files</h2>
      <p class="muted" hx-get="${view.action("space")}" hx-trigger="load" hx-target="this" hx-swap="outerHTML">Measuring…</p>
    </section>
  @endif
  <section class="card card--padded stack job-details" id="run-details" aria-labelledby="about-title">
    <h2 id="about-title">Details</h2>
    @if(run.details().isPresent())
      @template.jobs.code(label = "Command", id = "run-command", text = run.details().get().command())
    @endif
    <dl class="facts">
      @if(run.folder().isPresent())
        !{var folder = new Folder(run.folder().get().bucket(), run.folder().get().path());}
        <dt>Folder</dt><dd><a href="${folder.url()}">${formats.name(folder.path())}</a></dd>
        <dt>Engine</dt><dd>${run.engine()} ${run.engineVersion().orElse("")}</dd>
      @endif
      <dt>Started</dt><dd>${formats.time(run.startedMillis())}, by ${run.owner()}${run.details().map(it -> " on " + it.host()).orElse("")}</dd>
      @if(run.submission().isPresent() && run.submission().get().submitter().isPresent())
        <dt>Submitted by</dt><dd>${run.submission().get().submitter().get()}</dd>
      @endif
      @if(run.endedMillis().isPresent())
        <dt>Ended</dt><dd>${formats.time(run.endedMillis().get())}</dd>
      @endif
      <dt>Run ID</dt><dd><code>${run.id()}</code></dd>
    </dl>
  </section>
</div>
