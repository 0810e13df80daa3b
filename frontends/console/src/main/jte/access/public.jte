@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.AccessOperations.AccessReport view
!{var places = view.entries().stream().map(it -> it.place()).distinct().toList();}
@if(!places.isEmpty())
  <div id="public">
    <div class="notice notice--warn">
      <span class="notice__mark">@template.frame.icon("warning")</span>
      <div class="notice__text job-text">
        <p><b>Public access is enabled for ${request.formats().name(String.join(", ", places))}</b></p>
        <p><a href="/access">Review public access</a></p>
      </div>
    </div>
  </div>
@endif
