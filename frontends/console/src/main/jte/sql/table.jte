@param dev.millrace.console.sql.QueryJob view
@if(view.table().isEmpty())
  <p class="muted">These rows have expired, or are too large to show.</p>
@else
  !{var columns = view.table().get().columns();}
  <div class="card scroll preview" tabindex="0" role="group" aria-label="Rows">
    <table class="table table--dense">
      <thead>
        <tr>@for(var column : columns)<th scope="col" class="${column.numeric() ? "num" : null}">${column.name()} <small class="muted">${column.type()}</small></th>@endfor</tr>
      </thead>
      <tbody>
        @for(var row : view.table().get().rows())
          <tr>@for(int i = 0; i < row.size(); i++)!{var shown = dev.millrace.console.sql.Rounding.of(columns.get(i), row.get(i));}<td class="${columns.get(i).numeric() ? "num" : null}" title="${shown.equals(row.get(i)) ? null : row.get(i)}">${shown}</td>@endfor</tr>
        @endfor
      </tbody>
    </table>
  </div>
  @if(view.rounds())<p class="small muted">Numbers are rounded here. Hover over a number or download the result to see full precision.</p>@endif
@endif
