@import dev.millrace.console.analyses.RowFlow
@import dev.millrace.console.files.Folder
@import dev.millrace.console.frame.MessageSentences
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.analyses.ResultView view
!{var report = view.report();}
!{var folder = view.folder();}
!{var formats = request.formats();}
!{var flow = RowFlow.of(report);}
<section class="card cleaning" aria-labelledby="rows">
  <div class="card__head">
    <h2 id="rows">Data cleaning</h2>
    <p class="muted small">${formats.number(report.kept())} of ${formats.count(report.rowsIn(), "row")} ${report.rowsIn() == 1 ? "was" : "were"} kept. Analysed on ${formats.fullTime(view.analysedMillis())} with the template ${report.template()}.</p>
  </div>
  <div class="sum">
    <p class="sum__in"><b class="figure">${formats.number(report.rowsIn())}</b> input rows</p>
    <svg class="sum__flow" viewBox="0 0 400 120" preserveAspectRatio="none" aria-hidden="true"><path class="sum__kept" d="${flow.kept()}"/><path class="sum__duplicates" d="${flow.duplicates()}"/><path class="sum__rejected" d="${flow.rejected()}"/></svg>
    <ul>
      <li><span>=</span><b class="num">${formats.number(report.kept())}</b><span>kept</span><span>@if(view.has("cleaned.csv"))<a href="${Folder.urlOf(folder.ref("cleaned.csv"), "/view")}">Open cleaned file</a>@endif</span></li>
      <li><span>+</span><b class="num">${formats.number(report.duplicates())}</b><span>duplicates</span><span>Same time, same values</span></li>
      <li><span>+</span><b class="num">${formats.number(report.rejected())}</b><span>rejected</span><span>@if(report.conflicts() > 0)${formats.count(report.conflicts(), "conflict")}. @endif@if(report.rejected() > 0 && view.has("rejects.csv"))<a href="${Folder.urlOf(folder.ref("rejects.csv"), "/view")}">Show rejected rows</a>@endif</span></li>
    </ul>
  </div>
  @if(!report.warnings().isEmpty())
    <div class="card__foot stack">
      <h3>Warnings</h3>
      <ul class="job-text">@for(var warning : report.warnings())<li>${MessageSentences.sentence(warning)}</li>@endfor</ul>
      @template.analyses.again(request = request, view = view, label = "Review import settings")
    </div>
  @endif
</section>
