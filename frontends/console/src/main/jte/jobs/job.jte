@import dev.millrace.console.files.Folder
@import dev.millrace.console.frame.Breadcrumb
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.jobs.JobPages.View view
!{var summary = view.state().summary();}
!{var job = summary.job();}
!{var formats = request.formats();}
!{var more = view.origin().inputCount() - view.origin().inputs().size();}
!{var jobs = new Breadcrumb("Jobs", "/jobs");}
!{var above = summary.run().map(run -> java.util.List.of(jobs, new Breadcrumb(run, dev.millrace.console.runs.RunPages.url(run)))).orElse(java.util.List.of(jobs));}
@template.frame.layout(request = request, title = formats.name(view.title()), above = above, actions = summary.ended() ? null : @`@template.live.state()`, content = @`
<div class="page__body">
  <div class="stack">
    @template.jobs.state(request = request, view = view.state())
    <section class="card card--padded stack job-details" aria-labelledby="about-title">
      <h2 id="about-title">Details</h2>
      @if(summary.source().isPresent())
        @template.jobs.code(label = job.spec().program().isQuery() ? "Query" : "Command", id = "job-source", text = summary.source().get())
      @endif
      <dl class="facts">
        <dt>Program</dt><dd>${summary.title()}</dd>
        @if(job.spec().program().settings().environmentArchive().isPresent())
          !{var environment = job.spec().program().settings().environmentArchive().get();}
          <dt>Environment</dt><dd>${formats.name(environment.bucket() + "/" + environment.key())}</dd>
        @endif
        @if(view.origin().inputCount() > 0)
          <dt>Input</dt>
          <dd>
            @for(var input : view.origin().inputs())
              @if(input.ref().bucket().system())
                <p>${formats.name(input.label())}</p>
              @else
                <p class="job-input"><a href="${Folder.urlOf(input.ref())}">${formats.name(input.ref().bucket() + "/" + input.ref().key())}</a></p>
              @endif
            @endfor
            @if(more > 0)
              <p>and ${formats.number(more)} more</p>
            @endif
          </dd>
        @endif
        @if(summary.output().isPresent() && job.step().isEmpty())
          <dt>Result</dt><dd>${formats.name(summary.output().get().toString())}</dd>
        @endif
        <dt>Started</dt><dd>${formats.time(job.createdMillis())}, by ${summary.owner()}</dd>
        <dt>Job ID</dt><dd><code>${job.id().toString()}</code></dd>
      </dl>
      @if(view.commandLine().isPresent())
        !{var line = view.commandLine().get();}
        @template.jobs.code(label = "Run it from a terminal", id = "job-command", text = line.text())
        @if(!line.caveat().isEmpty())
          <p class="field__hint">${line.caveat()}</p>
        @endif
      @endif
    </section>
  </div>
</div>
`)
