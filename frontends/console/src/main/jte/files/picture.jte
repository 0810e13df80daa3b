<%-- A converted image, with buttons for its pages and a note on how it was changed. --%>
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.images.ImagePages.View view
!{var picture = view.picture();}
!{int page = view.page();}
<div class="stack picture" hx-target="this" hx-swap="outerHTML" hx-push-url="false" hx-sync="this:replace">
  <div class="card preview"><img src="${view.url("/picture", page)}" alt="Preview"></div>
  @if(picture.pages() > 1)
    <div class="row" role="group" aria-label="Image pages">
      <button class="button button--icon" id="picture-previous" type="button" hx-get="${view.url("/picture-view", page - 1)}" disabled="${page == 1}" aria-label="Previous page">@template.frame.icon("left")</button>
      <label>Page <input class="input" id="picture-page" type="number" name="page" value="${page}" min="1" max="${picture.pages()}" hx-get="${view.url("/picture-view", "")}" hx-validate="true"> of ${picture.morePages() ? "at least " : ""}${request.formats().number(picture.pages())}</label>
      <button class="button button--icon" id="picture-next" type="button" hx-get="${view.url("/picture-view", page + 1)}" disabled="${page == picture.pages()}" aria-label="Next page">@template.frame.icon("right")</button>
    </div>
  @endif
  @if(picture.morePages() && page == picture.pages())
    <p class="small muted">This file has more pages, which can’t be previewed.</p>
  @endif
  @if(picture.hiddenChannels() > 0)
    <p class="small muted">This image has ${request.formats().count(picture.hiddenChannels(), "more channel")}, which the preview doesn’t show.</p>
  @endif
  @if(picture.contrast().isPresent())
    <p class="small muted">Contrast is stretched${picture.pages() > 1 ? " separately for each page" : ""}: ${picture.contrast().get().describe()}.</p>
  @endif
</div>
