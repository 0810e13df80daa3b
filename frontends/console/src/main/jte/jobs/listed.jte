@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.jobs.JobSearch view
!{var list = view.list();}
!{var formats = request.formats();}
!{var rows = dev.millrace.console.runs.JobRow.of(list);}
<div class="page__body" id="jobs" data-live="${view.live() ? "/live/jobs" : null}" data-topics="jobs">
  @if(view.live())
    <h2 class="status-line">${dev.millrace.console.runs.JobRow.describeActive(rows, formats)}</h2>
  @else
    <h2 class="status-line">${list.isEmpty() ? "No matching jobs" : formats.count(rows.size(), "job")}${view.older().isPresent() ? " on this page" : ""}</h2>
  @endif
  @if(view.live() && list.isEmpty())
    @template.jobs.none()
  @else
    <form class="filters" id="job-filters" method="get" action="/jobs" role="search" aria-label="Jobs" data-keep>
      <label class="field">Search<input class="input" type="search" name="q" placeholder="Program or file" value="${view.text()}"></label>
      <div class="field">
        <label for="job-filter-state">State</label>
        <select class="input" id="job-filter-state" name="state">
          <option value="">All</option>
          @for(var state : java.util.List.of("Active", "Done", "Failed", "Cancelled"))
            <option value="${state.toLowerCase(java.util.Locale.ROOT)}" selected="${state.equalsIgnoreCase(view.state())}">${state}</option>
          @endfor
        </select>
      </div>
      @if(request.caller().administrator())
        <label class="check"><input type="checkbox" name="mine" checked="${view.mine()}">Only mine</label>
      @endif
      <button class="button" type="submit">@template.frame.icon("search")Filter</button>
      @if(!view.live())
        <a class="button button--quiet" href="/jobs">Clear</a>
      @endif
    </form>
  @endif
  @if(!list.isEmpty())
    <ul class="card jobs">
      @template.jobs.items(request = request, list = list, excerpt = true)
    </ul>
  @endif
  @if(view.older().isPresent())
    <div class="row">
      <p class="small muted">There are ${formats.number(list.counts().total())} jobs in all.</p>
      <a class="button push" href="${view.older().get()}" rel="next">Older jobs@template.frame.icon("right")</a>
    </div>
  @endif
</div>
