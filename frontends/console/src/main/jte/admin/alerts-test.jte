@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.EventOperations.AlertOutcomes view
@template.frame.dialog(title = view.channels().stream().allMatch(it -> it.sent()) ? "Test alert sent" : "Test failed", content = @`
  <ul class="stack findings">
    @for(var outcome : view.channels())
      !{var channel = outcome.channel().equals("mail") ? "Email" : outcome.channel().equals("webhook") ? "Webhook" : "Alert";}
      <li><span class="badge badge--${outcome.sent() ? "ok" : "bad"}">${outcome.sent() ? "Sent" : "Failed"}</span> ${channel} from node ${outcome.node()}${outcome.failure().map(it -> ": " + it).orElse("")}</li>
    @endfor
  </ul>
`)
