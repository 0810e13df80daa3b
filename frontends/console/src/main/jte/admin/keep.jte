@import dev.millrace.console.admin.SettingsPages
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.RetentionOperations.KeepRule view
!{var period = SettingsPages.period(view.periodMillis());}
@template.frame.dialog(title = "Retention for " + view.bucket(), action = SettingsPages.url(view.bucket()) + "/keep", submit = "Save rule", content = @`
  @template.frame.field(label = "Days to keep old versions", name = "days", type = "number", required = false, value = view.oldVersionsMillis().map(millis -> Long.toString(Math.ceilDiv(millis, 86_400_000L))).orElse(""), hint = "Counted from when a version is replaced or deleted. Leave empty for no limit.")
  <label class="check"><input type="checkbox" name="by-requests" checked="${view.byRequests()}" aria-describedby="by-requests-hint">Delete files that no one downloads</label>
  <p class="field__hint" id="by-requests-hint">Each file is kept for ${period} per download, and for at least ${period}. It is then permanently deleted.</p>
  @if(!view.lifecycle().isEmpty())
    <p>This bucket also has lifecycle rules, which you can change with an S3 client. The earliest date applies.</p>
    <dl class="facts">@for(var limit : view.lifecycle())<dt>${limit.oldVersions() ? "Old versions" : "Files"}</dt><dd>${limit.text()}</dd>@endfor</dl>
  @endif
`)
