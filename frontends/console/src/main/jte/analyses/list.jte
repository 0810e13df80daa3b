@import dev.millrace.client.access.Right
@import dev.millrace.console.analyses.ListPages
@param dev.millrace.console.frame.ConsoleRequest request
@param ListPages.View view
!{var folder = view.folder();}
!{var formats = request.formats();}
!{var writes = folder.allows(request.caller(), Right.WRITE);}
@template.frame.layout(request = request, title = view.title(formats), printed = "Analyses in " + formats.name(folder.path()), above = view.crumbs(), actions = @`
  <a class="button" href="${folder.url()}">@template.frame.icon("upload")Upload recordings</a>
  @if(!view.page().recordings().isEmpty())
    <a class="button" href="${folder.analysesUrl("/cohort")}" hx-boost="false">@template.frame.icon("download")Export as CSV</a>
  @endif
`, content = @`
<div class="browser">
  <section class="browser__list" aria-labelledby="progress">
    <h2 class="status-line" id="progress">${view.summary(formats)}</h2>
    @if(view.roots().size() > 1)
      <nav class="tabs tabs--wrapped" aria-labelledby="buckets">
          <span id="buckets">Bucket:</span>
        @for(var root : view.roots())
          <a href="${root.analysesUrl("")}" aria-current="${root.equals(folder) ? "page" : null}">${formats.name(root.name())}</a>
        @endfor
      </nav>
    @endif
    <div id="listing">
      @if(view.page().recordings().isEmpty())
        <form class="empty" method="post" action="${folder.analysesUrl("/samples")}">
          <p>Recordings are tables of vital signs (CSV, TSV, xlsx) and signals (WFDB, EDF, BDF). Upload them in Files, with a folder for each patient or device.</p>
          @if(writes)
            <p>The samples are synthetic: Millrace generates them, so they contain no patient data.</p>
            <button class="button button--primary" type="submit">Analyse synthetic samples</button>
          @endif
        </form>
      @else
        <form class="stack" method="post" data-toasts>
          <p class="selection-hint">Select recordings to analyse them, or to delete their analyses.</p>
          <div class="selection" role="group" aria-label="Selection actions">
            <p role="status"><b></b> <span></span></p>
            @if(writes)
              <button class="button" formaction="${folder.analysesUrl("/confirm")}">@template.frame.icon("signal")Analyse</button>
            @endif
            @if(folder.allows(request.caller(), Right.DELETE))
              <button class="button" formaction="${folder.analysesUrl("/delete-dialog")}">@template.frame.icon("delete")Delete analyses</button>
            @endif
            <button class="button button--quiet button--icon" type="button" aria-label="Clear selection" data-select-none>@template.frame.icon("close")</button>
          </div>
          <div class="stack" id="recordings">
            @if(view.unfinished() > 0)
              <span hidden hx-get="${view.url(view.after())}" hx-trigger="every 2s" hx-target="#recordings" hx-select="#recordings" hx-select-oob="#progress" hx-swap="outerHTML"></span>
            @endif
            @template.analyses.cohort(request = request, view = view)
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
