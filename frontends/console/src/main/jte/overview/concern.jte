@import dev.millrace.console.frame.ButtonLabels
@param dev.millrace.model.cluster.Problem problem
<div class="notice ${problem.reminder() ? "" : "notice--warn"}">
  <span class="notice__mark">@template.frame.icon(problem.reminder() ? "info" : "warning")</span>
  <div class="notice__text job-text">
    <h3>${problem.what()}</h3>
    <p>What to do: ${ButtonLabels.of(problem.remedy())}.</p>
  </div>
</div>
