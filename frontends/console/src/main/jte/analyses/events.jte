@import dev.millrace.analysis.cohort.FindingFormatter
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.analyses.ResultView view
!{var events = view.events();}
!{var shown = events.shown();}
!{var timeline = view.timeline();}
!{var charts = !view.groups().isEmpty();}
<section class="card" aria-labelledby="events">
  <div class="card__head">
    <h2 id="events">Episodes and events</h2>
    <p class="muted small">
      @if(events.count() > shown.size())The ${shown.size()} worst of ${request.formats().number(events.count())}.@endif
      @for(var file : events.unreadable())${file} could not be read completely. @endfor
      @if(charts)<span class="screen-only">Choose a time to see it in the charts.</span>@endif
    </p>
  </div>
  <div class="scroll events" tabindex="0" role="group" aria-label="List of episodes and events">
    <table class="table table--dense">
      <thead><tr><th scope="col">Start</th><th class="num" scope="col">Duration</th><th scope="col">Event</th></tr></thead>
      <tbody>
        @for(var event : shown)
          <tr>
            <th scope="row">@if(charts)<button type="button" data-jump="${event.fromSeconds()}" data-seconds="${event.seconds()}" data-sign="${event.sign()}">${timeline.second(event.fromSeconds())}</button>@else${timeline.second(event.fromSeconds())}@endif</th>
            <td class="num">${FindingFormatter.duration(event.seconds())}</td>
            <td>@if(event.severity().isPresent())@template.analyses.badge(event.severity().get()) @endif${event.text()}</td>
          </tr>
        @endfor
      </tbody>
    </table>
  </div>
</section>
