@import dev.millrace.console.files.Folder
@import dev.millrace.console.frame.Url
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.files.SearchPages.View view
!{var search = view.search();}
!{var page = view.page();}
!{var formats = request.formats();}
!{var actions = new dev.millrace.console.files.Actions(request.caller(), java.util.Optional.empty());}
!{var first = view.cursor().first() || request.query().checked("first");}
@template.frame.layout(request = request, title = "Search", find = search.words(), near = search.near(), content = @`
<div class="browser">
  <section class="browser__list" aria-labelledby="folder">
    <div class="browser__title">
      <h2 class="status-line" id="folder">${search.words().isEmpty() ? "All files and folders" : "Results for “" + search.words() + "”"}</h2>
      @if(!search.near().isEmpty())
        <div class="row browser__tools"><a class="button button--quiet" href="${Folder.parse(search.near()).url()}">@template.frame.icon("left")Back to folder</a></div>
      @endif
      @template.files.layouts()
    </div>
    @template.files.filters(request, view)
    <div id="listing" data-search>
      <a id="list-page" href="${view.url(view.cursor())}" hidden></a>
      <form class="stack" method="post" data-toasts>
        <p class="selection-hint" id="search-state" role="status">
          ${view.shown() == 0 ? "No matches" : view.shown() == 1 ? "1 match" : view.shown() + " matches"}${view.continues() ? " so far" : first && page.next().isEmpty() ? "" : " on this page"}.
          @if(page.complete())
            Searched all ${search.deleted() ? "deleted" : "current"} files that you can access${search.in().isEmpty() ? "" : " in " + formats.name(search.in())}.
          @elseif(view.continues())
            Still searching…
          @elseif(search.sort().isEmpty())
            The search continues on the next page.
          @else
            The search timed out, so these results are incomplete. Sort by folder, or choose a location.
          @endif
          <a href="${search.opposite().url("")}">${search.deleted() ? "Search current files" : "Search the trash"}</a>
        </p>
        <div class="selection" role="group" aria-label="Selection actions">
          <p role="status"><b></b> <span></span></p>
          @if(!first || page.next().isPresent())@template.files.selectAll(search.url("/all"), "Select all matches")@endif
          @template.files.actions(actions)
          @if(request.caller().administrator())
            <button class="button" formaction="${actions.url("/erase-dialog")}" data-single>@template.frame.icon("warning")Erase</button>
          @endif
          <button class="button button--quiet button--icon" type="button" aria-label="Clear selection" data-select-none>@template.frame.icon("close")</button>
        </div>
        <table class="table table--files">
          <caption class="sr-only">Matches</caption>
          <thead>
            <tr>
              <th class="table__check" scope="col"><label><span class="sr-only">Select all on this page</span><input type="checkbox" data-select-all disabled="${search.deleted()}"></label></th>
              <th class="table__name" scope="col">Name</th>
              <th class="num wide-only" scope="col">Size</th>
              <th class="wide-only" scope="col">${search.deleted() ? "Deleted" : "Modified"}</th>
              <th class="table__menu" scope="col"><span class="sr-only">Actions</span></th>
            </tr>
          </thead>
          <tbody>
            @for(var match : page.matches())
              @template.files.match(request, match, search.deleted())
            @endfor
            @if(view.continues())
              <tr hx-get="${Url.of(view.url(page.next().get()), "shown", view.shown(), "first", first ? "1" : "")}" hx-trigger="load" hx-select="#listing tbody > tr" hx-select-oob="#search-state:innerHTML,#search-pages" hx-swap="outerHTML" hx-params="none" hidden></tr>
            @endif
          </tbody>
        </table>
        <div class="row" id="search-pages">
          @if(!first)
            <a class="button" href="${search.url("")}">@template.frame.icon("left")First page</a>
          @endif
          @if(page.next().isPresent() && !view.continues())
            <a class="button push" href="${view.url(page.next().get())}" rel="next">Next page@template.frame.icon("right")</a>
          @endif
        </div>
      </form>
      @template.files.menu(actions)
    </div>
  </section>
  <div id="details" hidden></div>
</div>
`)
