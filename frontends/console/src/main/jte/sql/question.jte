@param dev.millrace.console.sql.QueryQuestion view
<form class="card card--padded stack" method="post" action="/sql" aria-label="Question" data-question>
  <input type="hidden" name="query" value="${view.query().sql()}">
  <input type="hidden" name="answers" value="${view.earlierAnswers()}">
  <p class="job-text" role="alert">${view.text()}</p>
  @for(var choice : view.choices())
    <div class="row">
      <button class="button" type="submit" name="answer" value="${choice.answer()}">${choice.answer()}</button>
      <span class="muted job-text">${choice.meaning()}</span>
    </div>
  @endfor
  <p class="small muted">Choose an answer to run the query again, or type another one under “File format answers”.</p>
</form>
