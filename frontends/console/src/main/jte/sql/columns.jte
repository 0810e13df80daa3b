@import dev.millrace.sql.SqlQuotes
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.sql.SqlPages.Columns view
!{var job = view.job();}
@if(!job.summary().ended())
  <p class="muted" hx-get="/live${job.url()}/columns" hx-trigger="every 500ms" hx-sync="this:drop" hx-target="this" hx-swap="outerHTML" hx-push-url="false">Loading columns…</p>
@elseif(!job.succeeded())
  <p class="problem job-text">${job.failure()}</p>
@else
  <div class="sql__columns" role="group" aria-label="Columns of ${view.table()}">
    <button class="button" type="button" data-insert="${SqlQuotes.string(view.table())}" data-first="${view.firstQuery()}">@template.frame.icon("table")${request.formats().name(view.table())}</button>
    @for(var row : job.table().map(table -> table.rows()).orElse(java.util.List.of()).stream().filter(row -> row.size() > 1).toList())
      <button class="button button--quiet" type="button" data-insert="${SqlQuotes.identifier(row.get(0))}">${request.formats().name(row.get(0))} <small class="muted">${row.get(1)}</small></button>
    @endfor
  </div>
@endif
