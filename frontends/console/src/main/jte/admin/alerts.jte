@import dev.millrace.console.admin.AlertPages
@import dev.millrace.console.frame.Breadcrumb
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.AlertOperations.AlertSettings view
!{var destinations = java.util.stream.Stream.concat(view.webhookServer().stream(), view.email().stream()).toList();}
@template.frame.layout(request = request, title = "Alerts", above = java.util.List.of(new Breadcrumb("Settings", "/settings")), actions = @`
  <button class="button" type="button" hx-post="/settings/alerts/test" hx-sync="this:drop">Send test alert</button>
`, content = @`
<div class="page__body">
  @if(destinations.isEmpty())
    <p class="status-line">No destination is set. <span>Add one to hear about lost machines, full disks, failed backups and stuck watchers.</span></p>
  @else
    <p class="status-line">Alerts go to ${String.join(" and ", destinations)}.@if(!view.saved()) <span>These settings come from millrace.toml.</span>@endif</p>
  @endif
  <div class="stack job-form">
    <form class="card card--padded stack" method="post" action="/settings/alerts">
      <div class="field">
        <label for="alert-webhook">Webhook URL <span class="muted">(optional)</span></label>
        <input class="input" id="alert-webhook" name="webhook" autocomplete="off" autocapitalize="none" spellcheck="false" placeholder="${view.webhookServer().isPresent() ? "Stored; type to replace it" : null}" aria-describedby="alert-webhook-hint">
        <p class="field__hint" id="alert-webhook-hint">Create an incoming webhook in your chat service. The URL is stored encrypted, and isn’t shown again.</p>
        @if(view.webhookServer().isPresent())
          <label class="check"><input type="checkbox" name="remove-webhook">Remove the webhook</label>
        @endif
      </div>
      <div class="field">
        <label for="alert-format">Chat service</label>
        <select class="input" id="alert-format" name="format">
          @for(var format : AlertPages.FORMATS)
            <option value="${format.getKey()}" selected="${format.getKey().equals(view.format())}">${format.getValue()}</option>
          @endfor
        </select>
      </div>
      @template.frame.field(label = "Email address", name = "email", value = view.email().orElse(""), required = false, hint = "Email needs a working sendmail program on the server, or on every master of a cluster.")
      <div class="row">
        <button class="button button--primary" type="submit">Save</button>
        @if(view.saved())
          <button class="button button--quiet" type="button" hx-get="/settings/alerts/reset">Reset to millrace.toml</button>
        @endif
      </div>
    </form>
    <p class="muted">Save your changes before you send a test. Millrace can’t send an alert when it is completely down, so also monitor <code>/health/ready</code> from another machine.</p>
  </div>
</div>
`)
