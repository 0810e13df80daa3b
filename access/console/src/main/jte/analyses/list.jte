@import dev.millrace.client.access.Right
@import dev.millrace.console.analyses.ListPages
@param dev.millrace.console.frame.Visit visit
@param ListPages.View view
!{var folder = view.folder();}
!{var formats = visit.formats();}
!{var writes = folder.allows(visit.caller(), Right.WRITE);}
@template.frame.layout(visit = visit, title = view.title(formats), above = view.crumbs(), actions = @`
  <a class="button" href="${folder.url()}">@template.frame.icon("upload")Upload in Files</a>
`, content = @`
<div class="browser">
  <section class="browser__list" aria-labelledby="progress">
    <h2 class="voice" id="progress">${view.summary(formats)}</h2>
    @if(view.roots().size() > 1)
      <nav class="row small" aria-label="Buckets">
        @for(var root : view.roots())
          <a href="${ListPages.url(root, "")}" aria-current="${root.equals(folder) ? "page" : null}">${formats.name(root.name())}</a>
        @endfor
      </nav>
    @endif
    <div id="listing">
      @if(view.page().recordings().isEmpty())
        <form class="empty" method="post" action="${ListPages.url(folder, "/samples")}">
          <p>Recordings are tables of vital signs (CSV, TSV, xlsx) and signals (WFDB, EDF). Upload them in Files, with a folder for each patient or device.</p>
          @if(writes)
            <p>The samples are synthetic: Millrace generates them, and they come from no person.</p>
            <button class="button button--primary" type="submit">Analyse synthetic samples</button>
          @endif
        </form>
      @else
        <form class="stack" method="post" data-toasts>
          <p class="selection-hint">Select recordings to analyse them, or to delete their analyses.</p>
          <div class="selection" role="group" aria-label="Actions for the selection">
            <p role="status"><b></b> <span></span></p>
            @if(writes)
              <button class="button" formaction="${ListPages.url(folder, "/confirm")}">@template.frame.icon("signal")Analyse</button>
            @endif
            @if(folder.allows(visit.caller(), Right.DELETE))
              <button class="button" formaction="${ListPages.url(folder, "/delete-dialog")}">@template.frame.icon("delete")Delete the analyses</button>
            @endif
            <button class="button button--quiet button--icon" type="button" aria-label="Clear the selection" data-select-none>@template.frame.icon("close")</button>
          </div>
          <div class="stack" id="recordings">
            @if(view.unfinished() > 0)
              <span hidden hx-get="${view.url(view.after())}" hx-trigger="every 2s" hx-target="#recordings" hx-select="#recordings" hx-select-oob="#progress" hx-swap="outerHTML"></span>
            @endif
            @if(view.byPerson() || view.namesPersons())
              <p class="small"><a id="grouping" href="${view.url(view.after(), !view.byPerson())}">${view.byPerson() ? "List by folder" : "List by the patient or device in the files"}</a></p>
            @endif
            <table class="table">
              <caption class="sr-only">Recordings by ${view.byPerson() ? "patient or device" : "folder"}</caption>
              <thead>
                <tr>
                  <th class="table__check" scope="col"><label><span class="sr-only">Select all on this page</span><input id="select-all" type="checkbox" data-select-all hx-preserve></label></th>
                  <th class="table__name" scope="col">Recording</th>
                  <th class="wide-only" scope="col">Result</th>
                  <th scope="col">State</th>
                </tr>
              </thead>
              @for(var group : view.groups())
                <tbody>
                  @if(group.person().isPresent())
                    <tr><th colspan="4" scope="rowgroup">${formats.name(group.person().get())}</th></tr>
                  @elseif(!group.folder().equals(folder))
                    <tr><th colspan="4" scope="rowgroup"><a class="file file--folder" href="${ListPages.url(group.folder(), "")}">@template.frame.icon("folder")<span>${formats.name(folder.relative(group.folder().prefix()))}</span></a></th></tr>
                  @endif
                  @for(var recording : group.rows())
                    !{var name = formats.name(group.name(recording));}
                    <tr>
                      <td class="table__check"><label><input id="select-${group.elementId(recording)}" type="checkbox" name="file" value="${recording.field()}" aria-label="Select ${name}" hx-preserve></label></td>
                      <th class="table__name" scope="row"><a class="file" id="open-${group.elementId(recording)}" href="${group.url(recording)}">@template.frame.icon("signal")<span>${name}</span></a></th>
                      <td class="wide-only recording__result">${recording.summary(formats)}</td>
                      <td><span class="badge ${recording.state().style()}">${recording.state().label()}</span></td>
                    </tr>
                  @endfor
                </tbody>
              @endfor
            </table>
          </div>
        </form>
      @endif
    </div>
    @if(!view.after().isEmpty() || view.page().next().isPresent())
      <nav class="row" aria-label="Pages">
        @if(!view.after().isEmpty())
          <a class="button" href="${view.url("")}">@template.frame.icon("left")First page</a>
        @endif
        @if(view.page().next().isPresent())
          <a class="button push" href="${view.url(view.page().next().get())}" rel="next">Next page@template.frame.icon("right")</a>
        @endif
      </nav>
    @endif
    <p class="fine-print">@template.analyses.notice()</p>
  </section>
</div>
`)
