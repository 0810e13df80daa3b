<%-- The one menu of all rows. selection.js gives it its row, or the selection that was right-clicked. --%>
@import dev.millrace.client.access.Right
@param dev.millrace.console.files.Actions actions
!{var writes = actions.offers(Right.WRITE);}
!{var deletes = actions.offers(Right.DELETE);}
<form class="menu" id="row-form" method="post" popover data-toasts>
  <input type="hidden">
  <p class="menu__title"></p>
  <a hx-boost="false" data-single>Download</a>
  <button type="button" data-download="${actions.url("/zip")}">Download as ZIP</button>
  <button formaction="${actions.url("/run")}">Run a program</button>
  @if(writes)<button formaction="${actions.url("/confirm")}">Analyse</button>@endif
  @if(actions.offers(Right.SHARE))<button formaction="${actions.url("/share-dialog")}">Share</button>@endif
  <button formaction="${actions.url("/copy-dialog")}">Copy</button>
  @if(deletes)<button formaction="${actions.url("/move-dialog")}">Move</button>@endif
  @if(deletes && writes)<button formaction="${actions.url("/rename-dialog")}" data-single>Rename</button>@endif
  @if(deletes)<button formaction="${actions.url("/delete-data")}">Delete</button>@endif
</form>
