@import dev.millrace.console.analyses.Figures
@param dev.millrace.console.frame.Visit visit
@param dev.millrace.analysis.report.EcgSummary ecg
!{var variability = ecg.variability();}
@if(ecg.samplesPerSecond() > 0)
  <p class="ecg__key fine-print"><b>N</b> is a normal beat, <b>S</b> an early one, <b>V</b> an early one of another shape, and <b>Q</b> any other. The numbers between them are milliseconds. In a longer view, amber marks the beats that are not N. Drag over a chart to zoom in.</p>
@endif
<dl class="figures">
  <div><dt>Beats</dt><dd class="figure">${visit.formats().number(ecg.beats())}</dd></div>
  <div><dt>Average rate</dt><dd class="figure">${Figures.rounded(ecg.meanRate())} <small>/min</small></dd></div>
  <div><dt>Early beats</dt><dd class="figure">${visit.formats().number(ecg.earlyBeats())}</dd></div>
  <div><dt>Variation, overall</dt><dd class="figure">${Figures.rounded(variability.sdnnMillis())} <small>ms SDNN</small></dd></div>
  <div><dt>Beat to beat</dt><dd class="figure">${Figures.rounded(variability.rmssdMillis())} <small>ms RMSSD</small></dd></div>
  @if(ecg.quality().isPresent())
    <div><dt>Usable</dt><dd class="figure">${Figures.percent(ecg.quality().get().usableShare())}</dd></div>
  @endif
</dl>
<p class="card__foot muted small">${ecg.quality().map(quality -> "Intervals left out of the variation: " + Figures.percent(quality.leftOutShare()) + ". ").orElse("")}SD1: ${Figures.rounded(variability.sd1Millis())} ms. SD2: ${Figures.rounded(variability.sd2Millis())} ms. pNN50: ${Figures.rounded(variability.pnn50())} %. LF/HF: ${Figures.rounded(variability.lfHf())}. Time without a signal: ${Figures.duration(ecg.noSignalSeconds())}.</p>
