<%-- What a result shows besides its headline, and what keeps it from showing more. --%>
@import dev.millrace.console.analyses.Badge
@import dev.millrace.console.frame.MessageSentences
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.analyses.ResultView view
!{var assessment = view.assessment();}
!{var charts = !view.groups().isEmpty();}
@if(!assessment.findings().isEmpty() || !assessment.obstacles().isEmpty())
  <section class="card" aria-labelledby="reasons">
    <h2 class="sr-only" id="reasons">Findings</h2>
    @for(var strip : view.strips(true))
      @template.analyses.strip(view, strip)
    @endfor
    <ul class="results">
      @for(var finding : assessment.findings())
        <li>
          <p>@template.analyses.badge(Badge.of(finding.severity()))</p>
          <p class="job-text">${MessageSentences.sentence(finding.text())}</p>
          @if(charts && finding.seconds().isPresent())
            <button class="button button--quiet" type="button" data-jump="${finding.seconds().get()}" data-seconds="0" data-sign="${finding.sign()}" aria-label="Show in chart: ${finding.text()}">Show in chart</button>
          @endif
        </li>
      @endfor
      @for(var obstacle : assessment.obstacles())
        <li><p><span class="badge badge--unknown">Not judged</span></p><p class="job-text">${MessageSentences.sentence(obstacle)}</p></li>
      @endfor
    </ul>
    @if(view.outdated())
      <div class="card__foot">@template.analyses.again(request = request, view = view, label = "Analyse again")</div>
    @endif
  </section>
@endif
