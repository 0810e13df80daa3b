<%-- Says when the file of a link ends before the link does, and offers to keep it. --%>
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.LinkOperations.Link link
@param java.util.Optional<dev.millrace.console.share.FileExpiry> end
@if(end.isPresent())
  <div class="file-end" role="status">
    <p class="small">${link.items().isEmpty() ? "The" : "A"} file expires before the link: <b>${request.formats().time(end.get().millis())}</b>.</p>
    @if(end.get().byLifecycle())
      <p class="small">A lifecycle rule deletes it then. To share it for longer, copy it to a place that the rule doesn’t cover.</p>
    @else
      <p><button class="button" type="button" hx-post="/links/${link.id()}/keep" hx-params="none" hx-target="closest [role=status]" hx-swap="innerHTML">${link.expiresMillis().isPresent() ? "Keep it until the link expires" : "Keep it for a year"}</button></p>
    @endif
  </div>
@endif
