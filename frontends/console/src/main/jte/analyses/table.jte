@import dev.millrace.console.analyses.Figures
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.analyses.ChartData.Table view
!{var single = view.view().widthSeconds() == 0;}
!{var unit = view.chart().unit().isEmpty() ? "" : " (" + view.chart().unit() + ")";}
@template.frame.dialog(title = view.chart().channel() + unit, content = @`
  <p>${single ? "All values in the chart’s time range." : "One row for every " + Figures.duration(view.view().widthSeconds()) + " that has values. Zoom in to see individual values."}</p>
  <div class="card scroll chart-table" tabindex="0" role="group" aria-label="Values">
    <table class="table table--dense">
      <thead>
        <tr>
          <th scope="col">Time</th>
          @if(view.beats())
            <th scope="col">Beat</th>
          @elseif(single)
            <th class="num" scope="col">Value</th>
          @else
            <th class="num" scope="col">Lowest</th><th class="num" scope="col">Highest</th>
          @endif
          <th scope="col">Note</th>
        </tr>
      </thead>
      <tbody>
        @for(var column : view.view().columns())
          <tr>
            <th scope="row">${view.timeline().at(column.seconds())}</th>
            @if(view.beats())
              <td>${view.label(column)}</td>
            @elseif(single)
              <td class="num">${Figures.exact(column.min())}</td>
            @else
              <td class="num">${Figures.exact(column.min())}</td><td class="num">${Figures.exact(column.max())}</td>
            @endif
            <td>${column.gap() ? "Start of gap" : ""}</td>
          </tr>
        @endfor
      </tbody>
    </table>
  </div>
`)
