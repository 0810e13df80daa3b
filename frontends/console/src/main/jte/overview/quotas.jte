@param dev.millrace.console.frame.ConsoleRequest request
@param java.util.List<String> view
@if(!view.isEmpty())
  <div class="quota-warnings">
    <div class="notice notice--warn">
      <span class="notice__mark">@template.frame.icon("space")</span>
      <div class="notice__text">
        <h2>Storage is almost full</h2>
        @for(var warning : view)
          <p>The ${warning}.</p>
        @endfor
        <p>Permanently delete files or old versions, or ask for a larger quota.</p>
      </div>
    </div>
  </div>
@endif
