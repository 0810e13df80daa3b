@import dev.millrace.console.admin.SettingsPages
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.RetentionOperations.RuleEffect view
!{var formats = request.formats();}
!{var rule = view.rule();}
@template.frame.dialog(title = "This rule deletes stored versions", action = SettingsPages.url(rule.bucket()) + "/keep", submit = "Save rule", danger = true, content = @`
  <input type="hidden" name="confirmed">
  <input type="hidden" name="days" value="${rule.oldVersionsMillis().map(millis -> Long.toString(millis / 86_400_000L)).orElse("")}">
  @if(rule.byRequests())
    <input type="hidden" name="by-requests">
  @endif
  <dl class="facts">
    <dt>Permanently deleted from ${formats.time(view.notBeforeMillis())}</dt>
    <dd>${formats.count(view.dueVersions(), "version")}, ${formats.size(view.dueBytes())}</dd>
    <dt>Deleted later</dt>
    <dd>${formats.count(view.laterVersions(), "version")}</dd>
  </dl>
  <p>${view.complete() ? "" : "The bucket has more versions than were counted. "}Until then you can undo the rule.</p>
`)
