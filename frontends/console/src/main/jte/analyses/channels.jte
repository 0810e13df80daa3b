@import dev.millrace.console.analyses.Figures
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.analyses.ResultView view
!{var formats = request.formats();}
<section class="card" aria-labelledby="channels">
  <div class="card__head">
    <h2 id="channels">Values</h2>
    <p class="muted small">For the whole file. Impossible and non-numeric values are dropped, but their rows are kept.</p>
  </div>
  <div class="scroll" tabindex="0" role="group" aria-label="Values of each channel">
    <table class="table table--dense">
      <thead>
        <tr><th scope="col">Channel</th><th class="num" scope="col">Kept</th><th class="num" scope="col">Missing</th><th class="num" scope="col">Dropped</th><th class="num" scope="col">Flagged</th><th class="num" scope="col">Lowest</th><th class="num" scope="col">Average</th><th class="num" scope="col">Highest</th><th scope="col">Unit</th></tr>
      </thead>
      <tbody>
        @for(var entry : view.report().channels().entrySet())
          !{var channel = entry.getValue();}
          <tr>
            <th scope="row">${entry.getKey()}</th>
            <td class="num">${formats.number(channel.count())}</td>
            <td class="num">${formats.number(channel.missing())}</td>
            <td class="num">${formats.number(channel.dropped())}</td>
            <td class="num">${formats.number(channel.flagged())}</td>
            <td class="num">${Figures.rounded(channel.min())}</td>
            <td class="num">${Figures.rounded(channel.mean())}</td>
            <td class="num">${Figures.rounded(channel.max())}</td>
            <td>${channel.unit()}</td>
          </tr>
        @endfor
      </tbody>
    </table>
  </div>
  !{var scores = view.person().flatMap(person -> person.news2());}
  @if(scores.isPresent())
    <p class="card__foot">NEWS2: ${scores.get().highest().map(score -> "highest score " + score + ", from " + formats.count(scores.get().complete(), "round") + " with all parameters").orElse("no score, because no round has all seven parameters")}.</p>
  @endif
</section>
