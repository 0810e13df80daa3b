@import dev.millrace.console.frame.Url
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.access.AccessPages.View view
!{var place = view.place();}
@template.frame.layout(request = request, title = "Access", actions = @`
  @if(!place.isEmpty())
    <a class="button" href="${Url.of("/audit", "file", place)}">@template.frame.icon("audit")Access history</a>
  @endif
  @if(view.members().filter(it -> it.folder().bucket().system()).isEmpty())
    <button class="button button--primary" type="button" hx-get="${Url.of("/access/add", "place", place)}">@template.frame.icon("plus")Add person or group</button>
  @endif
`, content = @`
  <div class="page__body">
    <p class="status-line job-text">See who can read, write or delete ${place.isEmpty() ? "your files" : request.formats().name(place)}.</p>
    <form class="filters" method="get" action="/access" role="search">
      <label class="field">Bucket, folder or file<input class="input" type="search" name="place" value="${place}" placeholder="bucket/folder/"></label>
      <button class="button" type="submit">@template.frame.icon("search")Show</button>
    </form>
    @if(view.members().filter(it -> !it.grantees().isEmpty()).isPresent())
      @template.access.members(request = request, view = view.members().get())
    @endif
    @template.access.entries(request = request, title = place.isEmpty() ? "Access granted by policies and ACLs" : "Everyone with access", report = view.report(), place = place)
    @if(place.isEmpty())
      @template.access.withheld(withheld = view.withheld())
    @endif
  </div>
`)
