<%-- The selection of a dialog that shares, and the tabs that lead to the other ways of sharing it. --%>
@import dev.millrace.client.access.Right
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.files.Selection view
@param String current
@template.files.selected(view)
<div class="tabs" role="group" aria-label="Ways to share">
  <button type="button" hx-post="${view.folder().url("/share-dialog")}" aria-current="${current.equals("link") ? "true" : null}">Link</button>
  <button type="button" hx-post="${view.folder().url("/colleague-dialog")}" aria-current="${current.equals("colleague") ? "true" : null}">Colleague</button>
  @if(view.size() == 1 && view.files().isEmpty() && view.folder().allows(request.caller(), Right.WRITE))
    <button type="button" hx-post="${view.folder().url("/upload-link-dialog")}" aria-current="${current.equals("upload") ? "true" : null}">Request files</button>
  @endif
</div>
