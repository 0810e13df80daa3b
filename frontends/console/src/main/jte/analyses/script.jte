@import dev.millrace.console.frame.OptionLabels
@import dev.millrace.console.frame.MessageSentences
<%-- What a lab's own script has returned. All of it is untrusted text. --%>
@import dev.millrace.analysis.report.ScriptReport
@import dev.millrace.console.analyses.Badge
@import dev.millrace.console.analyses.Figures
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.analyses.ResultView view
@param ScriptReport script
!{var run = script.runFor(view.person());}
<section class="card card--padded stack script" aria-labelledby="script">
  <h2 id="script">Custom script</h2>
  <p class="small job-text">From ${request.formats().name(script.file().bucket() + "/" + script.file().key())}. Millrace has not checked these results.</p>
  @if(run.failure().isPresent())
    <p class="job-text">The script failed: ${MessageSentences.withoutTerminal(OptionLabels.ofJob(run.failure().get()))}.</p>
  @else
    <dl class="figures job-text">
      @for(var figure : run.figures())
        <div><dt>${figure.name()}</dt><dd class="figure">${Figures.rounded(figure.value())} <small>${figure.unit()}</small></dd></div>
      @endfor
    </dl>
  @endif
  @for(var finding : run.findings())
    <p class="job-text">@template.analyses.badge(Badge.of(finding.severity())) ${finding.text()}</p>
  @endfor
  @for(var picture : run.pictures())
    <figure>
      <img src="${view.folder().url("/picture", "file", picture.file())}" alt="Script output: ${picture.title()}">
      <figcaption class="small job-text">${picture.title()}</figcaption>
    </figure>
  @endfor
</section>
