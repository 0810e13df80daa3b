@import dev.millrace.analysis.cohort.FindingFormatter
@import dev.millrace.console.analyses.CohortOrder
@import dev.millrace.console.analyses.Figures
@import dev.millrace.console.analyses.ListPages
@import dev.millrace.console.analyses.SparklinePath
@import dev.millrace.console.files.Folder
@param dev.millrace.console.frame.ConsoleRequest request
@param ListPages.View view
!{var formats = request.formats();}
!{var lines = view.shown();}
!{var signs = view.signs();}
!{var persons = lines.stream().anyMatch(line -> !line.personName().isEmpty());}
!{var dated = lines.stream().anyMatch(line -> line.start().isPresent());}
<div class="scroll" tabindex="0" role="group" aria-label="Recordings">
  <table class="table cohort">
    <caption class="sr-only">One row for each recording and person. Select a heading to sort by that column.</caption>
    <thead>
      <tr>
        <th class="table__check" scope="col"><label><span class="sr-only">Select all on this page</span><input id="select-all" type="checkbox" data-select-all hx-preserve></label></th>
        @template.analyses.heading(view = view, column = persons ? "person" : "name", label = persons ? "Person" : "Recording")
        @template.analyses.heading(view = view, column = "", label = "Result")
        <th class="cohort__chart" scope="col">Trend</th>
        @for(var sign : signs)
          @template.analyses.heading(view = view, column = CohortOrder.SIGN + sign, label = sign, style = "num")
        @endfor
      </tr>
    </thead>
    <tbody>
      @for(var line : lines)
        !{var recording = line.recording();}
        !{var name = formats.name(recording.fileName());}
        !{var parent = Folder.containing(view.folder().bucket(), line.key());}
        <tr class="cohort__row--${line.badge().tone()}">
          <td class="table__check"><label><input id="select-${line.elementId()}" type="checkbox" name="file" value="${recording.field()}" aria-label="Select ${name}" hx-preserve></label></td>
          <th class="cohort__name" scope="row">
            @if(!line.personName().isEmpty())<a class="cohort__person" href="${line.url()}">${formats.name(line.personName())}</a>@endif
            @if(!parent.equals(view.folder()))
              !{var place = formats.name(view.folder().relative(parent.prefix()));}
              <span class="cohort__place"><a class="cohort__folder" href="${line.url()}">${place}</a><a class="screen-only" href="${parent.analysesUrl("")}" aria-label="Show only ${place}" title="Show only this folder">@template.frame.icon("folder")</a></span>
            @endif
            <a class="file" id="open-${line.elementId()}" href="${line.url()}">${name}</a>
            <small>@if(line.start().isPresent())<span>${line.shownStart()}</span>@endif <span>${line.seconds().map(FindingFormatter::duration).orElse("")}</span></small>
          </th>
          <td class="cohort__result">
            @template.analyses.badge(line.badge())
            @if(!line.finding().isEmpty())<p class="cohort__finding" title="${line.finding()}">${line.finding()}</p>@endif
            <small>${line.scope(formats)}${line.coverage().filter(it -> it < 0.95).map(it -> " Coverage: " + Figures.percent(it) + ".").orElse("")}</small>
          </td>
          !{var chart = line.sparkline().orElse(null);}
          <td class="cohort__chart">@if(chart != null)<svg viewBox="0 0 ${SparklinePath.WIDTH} ${SparklinePath.HEIGHT}" role="img" aria-label="Trend of ${chart.sign()}"><path d="${chart.path()}"/></svg><small>${chart.sign()}</small>@endif</td>
          @for(var sign : signs)
            !{var range = line.range(sign);}
            <td class="num" data-label="${sign}">@for(int i = 0; i < range.size(); i++)${i > 0 ? "–" : ""}<span class="${line.isBeyond(sign, range.get(i)) ? "cohort__beyond" : null}">${Figures.rounded(range.get(i))}</span>@endfor@if(!range.isEmpty()) <small>${line.unit(sign)}</small>@endif</td>
          @endfor
        </tr>
      @endfor
    </tbody>
  </table>
</div>
<p class="row small cohort__sort">Sort by
  @if(persons)<a href="${view.sortUrl("name")}">Recording</a>@endif
  @if(dated)<a href="${view.sortUrl("start")}">Start</a>@endif
  <a href="${view.sortUrl("length")}">Duration</a>
  <a href="${view.sortUrl("coverage")}">Coverage</a>
</p>
@if(view.rows().size() > lines.size())
  <p class="small">Showing the first ${formats.number(lines.size())} of ${formats.count(view.rows().size(), "row")}. Export the table to see them all.</p>
@endif
@if(!signs.isEmpty())
  <p class="fine-print">Each range shows the lowest and highest value, in bold if outside the limits. NEWS2 shows the highest score.@if(!view.scriptFigures().isEmpty()) Values marked “script” come from a custom script.@endif The exported table includes all vital signs and statistics.</p>
@endif
