@param dev.millrace.console.runs.RunPages.View view
@if(view.log().isPresent())
  !{var log = view.log().get();}
  <section class="card" id="engine-log" aria-labelledby="engine-log-title">
    <div class="card__head"><h2 id="engine-log-title">Engine output</h2></div>
    <div class="log-part">
      @if(log.text().isEmpty())
        <p class="muted">${log.next() > 0 ? "The output has expired." : "The engine has printed nothing."}</p>
      @else
        @template.jobs.terminal(text = log.text(), id = "engine-log-text", label = "The engine’s last lines")
        @if(log.offset() > 0)
          <p class="small muted job-text">These are the last lines. To see all of them, run <code>millrace logs ${view.run().id()}</code>.</p>
        @endif
      @endif
    </div>
  </section>
@endif
