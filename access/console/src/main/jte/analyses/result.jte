@import dev.millrace.console.analyses.Figures
@import dev.millrace.console.analyses.ListPages
@import dev.millrace.console.analyses.RowFlow
@import dev.millrace.console.files.Folder
@import dev.millrace.console.frame.Url
@param dev.millrace.console.frame.Visit visit
@param dev.millrace.console.analyses.ResultPages.View view
!{var report = view.report();}
!{var folder = view.folder();}
!{var formats = visit.formats();}
!{var failed = report.failure().isPresent();}
@template.frame.layout(visit = visit, title = formats.name(view.fileName()), above = view.crumbs(), actions = @`
  @if(view.mayDelete())
    <button class="button" type="button" hx-get="${folder.url("/delete-one")}">@template.frame.icon("delete")Delete the analysis</button>
  @endif
  <button class="button" type="button" data-print>Print</button>
  @if(!failed && view.has("cleaned.csv"))
    <a class="button button--primary" href="${folder.url("/download", "file", "cleaned.csv")}" hx-boost="false">@template.frame.icon("download")Export as CSV</a>
  @endif
`, content = @`
<div class="page__body">
  <div class="status${failed ? " status--bad" : ""}">
    <span class="status__mark">@template.frame.icon(failed ? "error" : "signal")</span>
    @if(failed)
      <p class="voice">This recording could not be analysed. <span>Your file is unchanged.</span></p>
    @else
      <p class="voice">${formats.number(report.kept())} of ${formats.count(report.rowsIn(), "row")} ${report.rowsIn() == 1 ? "was" : "were"} kept. <span>${view.remark(formats)}</span></p>
    @endif
    <p class="status__detail"><b class="result__path">${formats.name(view.path())}${view.person().filter(person -> !person.name().isEmpty()).map(person -> ", " + formats.name(person.name())).orElse("")}</b><br>Analysed with the template ${report.template()}. ${formats.time(view.analysedMillis())}.<br>@template.analyses.notice()</p>
  </div>
  <div class="stack">
    @if(failed)
      <form class="card card--padded stack" method="post" action="${view.data().map(file -> ListPages.url(Folder.containing(file.bucket(), file.key().value()), "/confirm")).orElse(null)}">
        @if(report.doubts().isEmpty())
          <p>${report.failure().get()}.</p>
        @else
          @for(var doubt : report.doubts())
            <p>A question is open: ${doubt.question()}.${doubt.id().equals("clock.zone") ? " Fill in the time zone on the next page." : ""}</p>
          @endfor
        @endif
        @if(view.data().isPresent())
          <input type="hidden" name="file" value="${Url.encode(view.data().get().key().value())}">
          <div class="row"><button class="button button--primary" type="submit">${report.doubts().isEmpty() ? "Analyse again" : "Answer and analyse"}</button></div>
        @endif
      </form>
    @else
      !{var reasons = view.reasons();}
      @if(!reasons.isEmpty())
        <section class="notice notice--warn" aria-labelledby="reasons">
          <span class="notice__mark">@template.frame.icon("warning")</span>
          <div class="notice__text">
            <h2 id="reasons">Needs a look</h2>
            @for(var reason : reasons)<p>${Figures.sentence(reason)}</p>@endfor
            @if(view.outdated() && view.data().isPresent())
              <form class="row" method="post" action="${ListPages.url(view.place(), "/confirm")}">
                <input type="hidden" name="file" value="${Url.encode(view.data().get().key().value())}">
                <button class="button" type="submit">Analyse again</button>
              </form>
            @endif
          </div>
        </section>
      @endif
      !{var flow = RowFlow.of(report);}
      <section class="card sum" aria-labelledby="rows">
        <h2 class="sr-only" id="rows">Where every row went</h2>
        <p class="sum__in"><b class="figure">${formats.number(report.rowsIn())}</b> rows in</p>
        <svg class="sum__flow" viewBox="0 0 400 120" preserveAspectRatio="none" aria-hidden="true"><path class="sum__kept" d="${flow.kept()}"/><path class="sum__duplicates" d="${flow.duplicates()}"/><path class="sum__rejected" d="${flow.rejected()}"/></svg>
        <ul>
          <li><span>=</span><b class="num">${formats.number(report.kept())}</b><span>kept</span><span>@if(view.has("cleaned.csv"))<a href="${Folder.urlOf(folder.ref("cleaned.csv"), "/view")}">Open the cleaned file</a>@endif</span></li>
          <li><span>+</span><b class="num">${formats.number(report.duplicates())}</b><span>duplicates</span><span>Same time, same values</span></li>
          <li><span>+</span><b class="num">${formats.number(report.rejected())}</b><span>rejected</span><span>@if(report.conflicts() > 0)${formats.count(report.conflicts(), "conflict")}. @endif@if(report.rejected() > 0)<a href="${Folder.urlOf(folder.ref("rejects.csv"), "/view")}">Show the lines</a>@endif</span></li>
        </ul>
      </section>
    @endif
    @if(report.persons().size() > 1)
      <form class="row" action="/analyses/${folder.bucket().value()}/result">
        <input type="hidden" name="path" value="${folder.path().value()}">
        <label for="person">Charts of</label>
        <select class="input input--short" id="person" name="person">
          @for(int i = 0; i < report.persons().size(); i++)
            <option value="${i}" selected="${i == view.personIndex()}">${formats.name(report.persons().get(i).name())}</option>
          @endfor
        </select>
        <button class="button" type="submit">Show</button>
      </form>
    @endif
    @for(var group : view.groups())
      @template.analyses.group(visit = visit, view = view, group = group)
    @endfor
    @if(view.events().count() > 0 || !view.events().unreadable().isEmpty())
      @template.analyses.events(visit = visit, view = view)
    @endif
    @if(!report.warnings().isEmpty())
      <section class="card card--padded stack" aria-labelledby="warnings">
        <h2 id="warnings">Warnings</h2>
        <ul class="small">@for(var warning : report.warnings())<li>${warning}</li>@endfor</ul>
      </section>
    @endif
    @if(!report.channels().isEmpty())
      @template.analyses.channels(visit = visit, view = view)
    @endif
    <p class="row small exports">
      Download:
      @for(var file : view.exports())
        <a href="${folder.url("/download", "file", file)}" hx-boost="false">${file}</a>
      @endfor
    </p>
    @if(!view.groups().isEmpty())
      <p class="fine-print">${view.timeline().explanation()}</p>
    @endif
  </div>
</div>
`)
