<%-- The figures of a Holter report, and its strips. --%>
@import dev.millrace.analysis.cohort.FindingFormatter
@import dev.millrace.console.analyses.Figures
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.analyses.ResultView view
@param dev.millrace.analysis.report.EcgSummary ecg
!{var formats = request.formats();}
!{var variability = ecg.variability();}
<section class="card" aria-labelledby="rhythm">
  <div class="card__head">
    <h2 id="rhythm">Rhythm</h2>
    <p class="muted small">${formats.count(ecg.beats(), "beat")}${ecg.samplesPerSecond() > 0 ? " in " + ecg.lead() : ""}.${ecg.quality().map(it -> " " + Figures.percent(it.usableShare()) + " of the time is usable.").orElse("")}</p>
  </div>
  <dl class="figures figures--rhythm">
    <div><dt>Mean rate</dt><dd class="figure">${Figures.whole(ecg.meanRate())} <small>/min</small></dd></div>
    @if(ecg.events().isPresent())
      !{var events = ecg.events().get();}
      <div><dt>Lowest rate</dt><dd class="figure">${Figures.whole(events.lowestRate().map(it -> it.value()))} <small>/min</small></dd><dd>${events.lowestRate().map(view::at).orElse("")}</dd></div>
      <div><dt>Highest rate</dt><dd class="figure">${Figures.whole(events.highestRate().map(it -> it.value()))} <small>/min</small></dd><dd>${events.highestRate().map(view::at).orElse("")}</dd></div>
      <div><dt>Longest pause</dt><dd class="figure">${events.longestPause().map(it -> FindingFormatter.duration(it.value())).orElse("–")}</dd><dd>${events.longestPause().map(view::at).orElse("")}</dd></div>
      @if(ecg.samplesPerSecond() > 0)
        <div><dt>V beats</dt><dd class="figure">${formats.number(events.ventricularBeats())}</dd><dd>${Figures.share(events.ventricularBeats() / (double) Math.max(1, ecg.beats()))} of beats</dd></div>
        <div><dt>S beats</dt><dd class="figure">${formats.number(events.supraventricularBeats())}</dd><dd>${Figures.share(events.supraventricularBeats() / (double) Math.max(1, ecg.beats()))} of beats</dd></div>
      @endif
    @endif
    @if(ecg.events().isEmpty() || ecg.samplesPerSecond() == 0)
      <div><dt>Premature beats</dt><dd class="figure">${formats.number(ecg.earlyBeats())}</dd></div>
    @endif
    @if(ecg.atrialFibrillation().filter(it -> it.episodes() > 0).isPresent())
      <div><dt>Possible atrial fibrillation</dt><dd class="figure">${Figures.share(ecg.atrialFibrillation().get().burden())}</dd><dd>${formats.count(ecg.atrialFibrillation().get().episodes(), "episode")}</dd></div>
    @endif
  </dl>
  @if(ecg.longestOscillation().isPresent() || ecg.noSignal().stream().anyMatch(stretch -> stretch.reason().equals("oscillation")))
    <p class="card__foot"><b>These figures leave out fast waves or noise in which beats could not be counted.</b> The true highest rate may be much higher, so review the trace.</p>
  @endif
  @for(var strip : view.strips(false))
    @template.analyses.strip(view, strip)
  @endfor
  <div class="card__foot">
    @if(ecg.samplesPerSecond() > 0)
      <p><b>N</b> is a normal beat, <b>S</b> a premature beat of normal shape, <b>V</b> a premature beat of abnormal shape, and <b>Q</b> any other beat. These labels are assigned automatically and are not a diagnosis.</p>
    @endif
    <p>SDNN ${Figures.whole(variability.sdnnMillis())} ms. RMSSD ${Figures.whole(variability.rmssdMillis())} ms. SD1 ${Figures.whole(variability.sd1Millis())} ms. SD2 ${Figures.whole(variability.sd2Millis())} ms. pNN50 ${Figures.tenths(variability.pnn50())} %. LF/HF ${Figures.tenths(variability.lfHf())}. ${ecg.quality().map(quality -> "Intervals excluded: " + Figures.percent(quality.leftOutShare()) + ". ").orElse("")}Time without a signal: ${FindingFormatter.duration(ecg.noSignalSeconds())}.</p>
  </div>
</section>
