@import dev.millrace.console.admin.ResourcePanel
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.model.cluster.NodeResources view
@template.frame.dialog(title = "Resource use of " + view.machine(), content = @`
  @if(view.history().isEmpty())
    <p>No history is available: ${view.error().orElse("the node has only just started")}.</p>
  @else
    <div class="card scroll chart-table" tabindex="0" role="group" aria-label="Values">
      <table class="table table--dense resources__table">
        <thead>
          <tr><th scope="col">Time</th>@for(var panel : ResourcePanel.values())<th class="num" scope="col">${panel.title()}</th>@endfor</tr>
        </thead>
        <tbody>
          @for(var sample : view.history().reversed())
            <tr>
              <th scope="row">${request.formats().exactTime(sample.timeMillis())}</th>
              @for(var panel : ResourcePanel.values())<td class="num">${String.join(", ", panel.describe(sample, request.formats()))}</td>@endfor
            </tr>
          @endfor
        </tbody>
      </table>
    </div>
  @endif
`)
