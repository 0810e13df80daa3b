<%-- Tasks by machine. The tab Attempts has the same as a table. --%>
@import dev.millrace.console.jobs.JobLogs
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.jobs.JobPages.State view
!{var chart = view.chart();}
!{var rows = chart.rows();}
!{var formats = request.formats();}
!{var ended = view.summary().ended();}
!{var left = view.summary().remaining().filter(it -> chart.shows(it));}
@if(!rows.isEmpty())
  <section class="card" id="pieces" aria-labelledby="pieces-title">
    <div class="card__head">
      <h2 id="pieces-title">Tasks by machine</h2>
      @if(chart.detailed())
        <ul class="legend push">
          @for(var entry : java.util.List.of("done:Done", "running:Running", "lost:Lost or failed", "retry:Retried", "planned:Stopped"))
            <li><svg class="plot" aria-hidden="true"><rect class="piece piece--${entry.split(":")[0]}" x="1" y="1" width="18" height="12" rx="3"></rect></svg>${entry.split(":")[1]}</li>
          @endfor
        </ul>
      @else
        <p class="small muted push">Each machine’s share of the finished tasks</p>
      @endif
    </div>
    <div class="strip">
      <div class="strip__row">
        <span></span>
        @if(chart.detailed())
          <svg class="plot" height="28" aria-hidden="true">
            <text x="0" y="20">${formats.clock(view.summary().job().createdMillis())}</text>
            <text class="plot__note plot__note--strong" x="${chart.ahead(0)}" y="20" text-anchor="end">${ended ? formats.clock(view.summary().job().endedMillis()) : "Now"}</text>
            @if(left.isPresent() && chart.roomAhead())
              <text class="plot__note" x="${chart.ahead(left.get().millis())}" y="20" text-anchor="end">Ends</text>
            @endif
          </svg>
        @endif
      </div>
      @for(var row : rows)
        !{var name = view.names().apply(row.work().node());}
        <div class="strip__row">
          <p class="job-text">${name}<small>${formats.number(row.work().finished())} done${row.work().running() > 0 ? " · " + row.work().running() + " running" : ""}</small></p>
          @if(chart.detailed())
            <svg class="plot" height="${row.height()}" role="img" aria-label="${name}: ${formats.count(row.work().finished(), "task")} done">
              @for(var bar : row.bars())<rect class="${bar.style()}" x="${bar.x()}" y="${bar.y()}" width="${bar.width()}" height="${bar.height()}" rx="4"><title>Task ${bar.attempt().task().toString()}: ${JobLogs.outcome(bar.attempt())}</title></rect>@endfor
              @if(left.isPresent())
                <rect class="plot__range" id="range-${row.work().node().toString()}" x="${chart.ahead(left.get().leastMillis())}" width="${chart.width(left.get())}" height="${row.height() + 1}"></rect>
                <line class="plot__expected" x1="${chart.ahead(left.get().millis())}" x2="${chart.ahead(left.get().millis())}" y2="${row.height() + 1}"></line>
              @endif
              @if(!ended)
                <line class="plot__now" x1="${chart.ahead(0)}" x2="${chart.ahead(0)}" y2="${row.height() + 1}"></line>
              @endif
            </svg>
          @else
            <progress aria-label="Finished tasks on ${name}" max="${Math.max(1, chart.finished())}" value="${row.work().finished()}"></progress>
          @endif
        </div>
      @endfor
    </div>
  </section>
@endif
