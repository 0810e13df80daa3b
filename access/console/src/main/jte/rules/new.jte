@import dev.millrace.console.jobs.RulePages
@param dev.millrace.console.frame.Visit visit
@param RulePages.NewRule view
@template.frame.layout(visit = visit, title = "New rule", above = view.folder().crumbs(visit, true), content = @`
<div class="page__body">
  <p class="voice">Do this for every new file. <span>Also for those that are there already.</span></p>
  <form class="card card--padded stack job-form" method="post" action="${view.folder().url("/new-rule")}">
    <input type="hidden" name="each" value="on">
    <div class="field">
      <label for="program">Program</label>
      <select class="input" id="program" name="program" autocomplete="off" hx-get="${view.folder().url("/rule-options")}" hx-target="#options" hx-swap="outerHTML" hx-sync="this:replace">
        <option value="${RulePages.ANALYSE}">Analyse recordings</option>
        @for(var instruction : view.instructions())
          <option value="${instruction.name()}">${instruction.name()}</option>
        @endfor
        @if(visit.caller().administrator() || visit.caller().mayRunCommands())
          <option value="${dev.millrace.console.jobs.JobForm.COMMAND}">A shell command</option>
        @endif
      </select>
    </div>
    @template.rules.options(visit = visit, view = view)
    @template.frame.field(label = "Only files named", name = "include", required = false, hint = "For example *.csv")
    @template.frame.field(label = "Folder for the results", name = "output", value = view.output(), hint = "Write it as bucket/folder/. It must lie outside of this folder.")
    @template.frame.field(label = "Name of the rule", name = "name", value = view.name())
    <div class="row"><button class="button button--primary" type="submit">@template.frame.icon("run")Add the rule</button></div>
  </form>
</div>
`)
