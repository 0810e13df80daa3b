<%-- A card of charts. charts.js draws them, and keeps the time shown in the fields "from" and "to". --%>
@import dev.millrace.analysis.cohort.FindingFormatter
@import dev.millrace.console.analyses.Figures
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.analyses.ResultView view
@param dev.millrace.console.analyses.ChartGroup group

<section class="card" aria-label="${group.title()}" data-charts data-from="${group.fromSeconds()}" data-to="${group.toSeconds()}" data-initial="${group.initialSeconds()}" data-origin="${view.timeline().origin()}">
  <input type="hidden" name="from" value="${group.fromSeconds()}">
  <input type="hidden" name="to" value="${group.toSeconds()}">
  <div class="card__head">
    <h2>${group.title()}</h2>
    <p class="muted small"><span data-shown aria-live="polite"></span> of ${FindingFormatter.duration(group.toSeconds() - group.fromSeconds())}</p>
    <div class="row push">
      !{var early = group.earlyBeats(view.report());}
      @if(early.isPresent())
        <button class="button" type="button" data-early="${view.folder().url("/early", "chart", early.get().file())}">Next premature beat</button>
      @endif
      <button class="button button--icon" type="button" aria-label="Earlier" data-move="-1">@template.frame.icon("left")</button>
      <button class="button button--icon" type="button" aria-label="Later" data-move="1">@template.frame.icon("right")</button>
      <div class="segments" role="group" aria-label="Time shown">
        @for(int span : group.spans())
          <button type="button" aria-pressed="false" data-span="${span}">${Figures.duration(span)}</button>
        @endfor
        <button type="button" aria-pressed="false" data-span="0">All</button>
      </div>
    </div>
  </div>
  @for(var series : group.series())
    !{var chart = series.chart();}
    !{var range = series.values().map(values -> Figures.rounded(values.min()) + " to " + Figures.rounded(values.max()) + " " + chart.unit()).orElse(chart.unit());}
    <figure class="channel channel--chart" data-channel="${series.beats().isPresent() ? "ECG" : chart.channel()}">
      <figcaption>
        <h3>${chart.channel()}@if(series.sign().isPresent()) <span>average</span>@endif</h3>
        @if(series.sign().isPresent())
          !{var sign = series.sign().get();}
          <p class="figure">${Figures.rounded(sign.values().mean())} <small>${chart.unit()}</small></p>
          <p>${range}<br>${sign.gaps() == 0 ? "No gaps" : FindingFormatter.duration(sign.gapSeconds()) + " missing"}</p>
          @for(var line : Figures.burden(sign))<p>${line}</p>@endfor
        @else
          <p>${range}</p>
        @endif
        <p class="row">
          <button class="button button--quiet" type="button" aria-label="Table of ${chart.channel()}" hx-get="${view.folder().url("/table", "chart", chart.file())}" hx-include="closest [data-charts]">@template.frame.icon("table")Table</button>
          @if(series.beats().isPresent())
            <button class="button button--quiet" type="button" aria-label="Table of beats" hx-get="${view.folder().url("/table", "chart", series.beats().get().file())}" hx-include="closest [data-charts]">Beats</button>
          @endif
        </p>
      </figcaption>
      <div class="chart${series.beats().isPresent() ? " chart--ecg" : series.isOximetry() ? " chart--oximetry" : ""}" role="img" aria-label="Chart of ${chart.channel()}, ${range}" data-chart="${view.folder().url("/chart", "chart", chart.file())}" data-unit="${chart.unit()}" data-beats="${series.beats().map(beats -> view.folder().url("/chart", "chart", beats.file())).orElse(null)}" data-low="${chart.low().map(Object::toString).orElse(null)}" data-high="${chart.high().map(Object::toString).orElse(null)}"></div>
    </figure>
    @if(series.isOximetry())
      @template.analyses.oximetry(view, chart.channel(), series.sign().get())
    @endif
  @endfor
  @if(group.ecg().filter(ecg -> ecg.samplesPerSecond() > 0).isPresent())
    <p class="card__foot">The numbers between the beats are milliseconds. In a longer view, amber marks the beats that are not N. <span class="screen-only">Drag over a chart to zoom in.</span></p>
  @else
    <div class="card__foot">
      <ul class="legend">
        @if(group.series().stream().anyMatch(one -> one.chart().low().isPresent() || one.chart().high().isPresent()))
          <li><svg class="plot" aria-hidden="true"><rect class="plot__band" y="1" width="20" height="12"/><path class="plot__limit" d="M0 1.5h20M0 12.5h20"/></svg>Limits set in the template</li>
          <li><svg class="plot" aria-hidden="true"><circle class="plot__outside" cx="10" cy="7" r="4.5"/></svg>Value outside the limits</li>
        @endif
        @if(group.series().stream().anyMatch(one -> one.isOximetry()))
          <li><svg class="plot" aria-hidden="true"><rect class="plot__low" y="1" width="20" height="12"/></svg>Saturation under 90 %</li>
          <li><svg class="plot" aria-hidden="true"><rect class="plot__deep" y="1" width="20" height="12"/></svg>Under 80 %</li>
        @endif
        <li><svg class="plot" aria-hidden="true"><path class="plot__hatch" d="M1 13 9 1M6 13l8-12M11 13l8-12"/></svg>No value. Gaps are never filled in</li>
        <li class="screen-only">Drag over a chart to zoom in</li>
      </ul>
    </div>
  @endif
</section>
