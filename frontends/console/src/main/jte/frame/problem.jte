@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.frame.Problem view
<p>${view.text()}</p>
@if(!view.buttons().isEmpty())
  <div class="row">@for(var button : view.buttons())<a class="button" href="${button.url()}">${button.label()}</a>@endfor</div>
@endif
@if(!view.details().isEmpty())
  <details><summary>Technical details</summary><pre>${view.details()}</pre></details>
@endif
