@import dev.millrace.analysis.cohort.FindingFormatter
@import dev.millrace.console.analyses.Badge
@import dev.millrace.console.frame.MessageSentences
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.analyses.ResultView view
!{var report = view.report();}
!{var folder = view.folder();}
!{var formats = request.formats();}
!{var failed = report.failure().isPresent();}
!{var assessment = view.assessment();}
!{var outcome = failed ? new Badge("Failed", "bad", "error") : Badge.of(assessment);}
!{var item = view.finding().flatMap(it -> it.item());}
!{var seen = view.finding().flatMap(it -> it.seen());}
@template.frame.layout(request = request, title = formats.name(view.fileName()), printed = view.fullName(formats) + ". " + view.period(formats), above = view.crumbs(formats), actions = @`
  @if(!failed && view.has("cleaned.csv"))
    <a class="button" href="${folder.url("/download", "file", "cleaned.csv")}" hx-boost="false">@template.frame.icon("download")Export as CSV</a>
  @endif
  <button class="button" type="button" data-print>Print</button>
  @if(item.isPresent())
    <form method="post" action="/attention/seen" data-toasts>
      <input type="hidden" name="item" value="${item.get()}">
      <input type="hidden" name="back" value="${view.url()}">
      <button class="button" type="submit">@template.frame.icon("check")Mark as seen</button>
    </form>
  @endif
`, content = @`
<div class="page__body report">
  <div class="status status--${outcome.tone()}">
    <span class="status__mark">@template.frame.icon(outcome.icon())</span>
    @if(failed && !view.replaced())
      <p class="status-line">This recording could not be analysed. <span>Your file is unchanged.</span></p>
    @else
      <p class="status-line job-text">${MessageSentences.sentence(assessment.headline())}</p>
    @endif
    <div class="status__detail">
      <p>@template.analyses.badge(outcome) <b class="result__path">${view.fullName(formats)}</b></p>
      <p>${view.period(formats)}. ${FindingFormatter.describeWhatWasChecked(assessment)} ${FindingFormatter.templateSuggestion(report).map(MessageSentences::sentence).orElse("Template: " + report.template() + ".")}@if(seen.isPresent()) Seen by ${seen.get().user()} on ${formats.fullTime(seen.get().timeMillis())}.@endif</p>
      <p class="fine-print">@template.analyses.notice()</p>
    </div>
  </div>
  <div class="stack">
    @if(failed)
      <div class="card card--padded stack job-text">
        @if(report.doubts().isEmpty())
          <p>${MessageSentences.sentence(report.failure().get())}</p>
        @endif
        @for(var doubt : report.doubts())
          <p>Millrace needs more information: ${doubt.question()}.${doubt.id().equals("clock.zone") ? " Fill in the time zone on the next page." : ""}</p>
        @endfor
        @template.analyses.again(request = request, view = view, label = report.doubts().isEmpty() ? "Analyse again" : "Answer and analyse", style = "button button--primary")
      </div>
    @else
      @if(report.persons().size() > 1)
        <form class="row persons" action="/analyses/${folder.bucket().value()}/result">
          <input type="hidden" name="${folder.parameter()}" value="${folder.path().value()}">
          <label for="person">${formats.count(report.persons().size(), "person")}. Report for</label>
          <select class="input input--short" id="person" name="person">
            @for(int i : view.personsByName())
              <option value="${i}" selected="${i == view.personIndex()}">${formats.name(report.persons().get(i).name())}</option>
            @endfor
          </select>
          <button class="button" type="submit">Show</button>
        </form>
      @endif
      @template.analyses.findings(request, view)
      @if(report.ecg().isPresent() && view.rhythmFirst())
        @template.analyses.ecg(request, view, report.ecg().get())
      @endif
      @for(var group : view.groups())
        @template.analyses.group(request = request, view = view, group = group)
      @endfor
      @if(report.ecg().isPresent() && !view.rhythmFirst())
        @template.analyses.ecg(request, view, report.ecg().get())
      @endif
      @if(report.script().isPresent())
        @template.analyses.script(request, view, report.script().get())
      @endif
      @if(view.events().count() > 0 || !view.events().unreadable().isEmpty())
        @template.analyses.events(request = request, view = view)
      @endif
      @if(!report.channels().isEmpty())
        @template.analyses.channels(request = request, view = view)
      @endif
      @template.analyses.cleaning(request, view)
    @endif
    @if(!view.exports().isEmpty())
      <p class="row small exports">
        Download:
        @for(var file : view.exports())
          <a href="${folder.url("/download", "file", file)}" hx-boost="false">${file}</a>
        @endfor
      </p>
    @endif
    @if(!view.groups().isEmpty())
      <p class="fine-print">${view.timeline().explanation()}</p>
    @endif
  </div>
  @if(view.mayDelete())
    <p class="screen-only"><button class="button" type="button" hx-get="${folder.url("/delete-one")}">@template.frame.icon("delete")Delete analysis</button></p>
  @endif
</div>
`)
