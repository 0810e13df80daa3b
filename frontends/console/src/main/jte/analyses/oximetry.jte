@import dev.millrace.analysis.cohort.FindingFormatter
@import dev.millrace.console.analyses.Figures
@import dev.millrace.console.analyses.Histogram
@param dev.millrace.console.analyses.ResultView view
@param String name
@param dev.millrace.analysis.report.Report.Sign sign
!{var oximetry = sign.oximetry().orElseThrow();}
!{var histogram = Histogram.of(oximetry);}
!{var byThree = sign.burden().flatMap(it -> it.desaturations3PerHour());}
!{var byFour = sign.burden().flatMap(it -> it.desaturations4PerHour());}
<div class="oximetry">
  <dl class="figures">
    <div><dt>T90, time under 90 %</dt><dd class="figure">${oximetry.t90Minutes() > 0 ? FindingFormatter.duration(60 * oximetry.t90Minutes()) : "None"}</dd><dd>${Figures.share(oximetry.t90Share())} of the time</dd></div>
    <div><dt>Lowest ${name}</dt><dd class="figure">${Figures.rounded(sign.values().min())} <small>%</small></dd><dd>${sign.lowest().map(view::at).orElse("")}</dd></div>
    <div><dt>ODI 3 %</dt><dd class="figure">${Figures.tenths(byThree)} <small>per hour</small></dd><dd>${byThree.isPresent() ? "Desaturations of 3 points or more" : "Sampling rate too low"}</dd></div>
    <div><dt>ODI 4 %</dt><dd class="figure">${Figures.tenths(byFour)} <small>per hour</small></dd><dd>${byFour.isPresent() ? "Desaturations of 4 points or more" : "Sampling rate too low"}</dd></div>
  </dl>
  @if(!histogram.bars().isEmpty())
    !{var highest = histogram.highest();}
    <figure class="histogram">
      <figcaption>Time at each saturation. The highest bar is ${Figures.share(highest.share())} of the time, at ${highest.percent()} %.</figcaption>
      <svg class="plot" aria-hidden="true">
        @for(var bar : histogram.bars())
          <rect class="histogram__${bar.band()}" x="${bar.x()}" y="${bar.y()}" width="${bar.drawnWidth()}" height="${bar.drawnHeight()}"/>
        @endfor
        <line class="plot__grid" x2="100%" y1="100%" y2="100%"/>
        @for(var bar : histogram.labelled())
          <text x="${bar.middle()}" y="100%" dy="15" text-anchor="middle">${bar.percent()}</text>
        @endfor
      </svg>
      <details>
        <summary>Show as table</summary>
        <table class="table table--dense">
          <thead><tr><th scope="col">${name}</th><th class="num" scope="col">Time</th><th class="num" scope="col">Percentage</th></tr></thead>
          <tbody>
            @for(var bar : histogram.bars())
              @if(bar.seconds() > 0)
                <tr><th scope="row">${bar.percent()} %</th><td class="num">${FindingFormatter.duration(bar.seconds())}</td><td class="num">${Figures.share(bar.share())}</td></tr>
              @endif
            @endfor
          </tbody>
        </table>
      </details>
    </figure>
  @endif
</div>
