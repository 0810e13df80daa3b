@import dev.millrace.console.overview.DataSafetyStatus
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.overview.OverviewPage.View view
@param gg.jte.Content notices = null
!{var safety = DataSafetyStatus.of(view.store());}
!{var health = view.store().health();}
!{var administrator = request.caller().administrator();}
!{var concerns = view.concerns(false);}
!{var backup = view.store().backupMillis().map(time -> "Last backup: " + request.formats().time(time) + ".");}
!{var advice = view.concerns(true);}
<div class="page__body" id="overview" data-live="/live/overview" data-topics="jobs store">
  <div class="status status--${safety.tone()}" id="safety">
    <span class="status__mark">@template.frame.icon(safety.icon())</span>
    <p class="status-line" role="status">${safety.sentence()} <span>${safety.rest()}</span></p>
    <p class="status__detail">${safety.detail()}@if(health.nodes() > 1) ${health.nodesAnswering()} of ${health.nodes()} ${health.nodes() == health.domains() ? "machines" : "nodes"} online.@endif @if(administrator && view.jobs().isPresent())<span id="last-backup" data-keep hx-get="/last-backup" hx-trigger="load" hx-target="this" hx-swap="innerHTML"></span>@else${backup.orElse("")}@endif</p>
  </div>
  @if(!concerns.isEmpty())
    <section id="concerns" aria-labelledby="concerns-title">
      <h2 class="sr-only" id="concerns-title">Warnings</h2>
      <div class="columns">
        @for(var problem : concerns)
          @template.overview.concern(problem)
        @endfor
      </div>
    </section>
  @endif
  <div class="contents" id="notices" data-keep>${notices}</div>
  <div class="split" id="work">
    <section class="recent" id="recent" aria-labelledby="recent-title" data-keep>
      <div class="section-head"><h2 id="recent-title">Recent files</h2><a href="/files">All files</a></div>
      <div class="card empty" hx-get="/recent-files" hx-trigger="load" hx-target="this" hx-swap="outerHTML"><p>Loading…</p></div>
    </section>
    <section class="jobs-section" id="jobs" aria-labelledby="jobs-title">
      <div class="section-head">
        <h2 id="jobs-title">${administrator ? "Jobs" : "Your jobs"}</h2>
        <a href="/jobs">All jobs</a>
      </div>
      @if(view.jobs().isEmpty())
        <div class="card empty"><p>Couldn’t load jobs. Retrying…</p></div>
      @elseif(view.jobs().get().isEmpty())
        @template.jobs.none()
      @else
        <ul class="card jobs">
          @template.jobs.items(request = request, list = view.jobs().get(), limit = 3)
        </ul>
      @endif
    </section>
  </div>
  @if(administrator)
    @template.overview.machines(request = request, view = view)
    @template.overview.figures(request = request, store = view.store())
  @endif
  @if(!advice.isEmpty())
    <details class="card fold advice" id="advice">
      <summary>@template.frame.icon("right")Recommendations <span class="badge">${advice.size()}</span></summary>
      <div class="columns">
        @for(var problem : advice)
          @template.overview.concern(problem)
        @endfor
      </div>
    </details>
  @endif
</div>
