@import dev.millrace.console.analyses.AnalysisDeletions
@param dev.millrace.console.frame.ConsoleRequest request
@param AnalysisDeletions.Dependents view
!{var count = view.results().size();}
@template.frame.dialog(title = count == 1 ? "Delete this analysis?" : "Delete " + count + " analyses?", action = view.selection().folder().analysesUrl("/delete"), submit = "Delete", danger = true, content = @`
  @template.files.selected(view.selection())
  <p>${AnalysisDeletions.EFFECT}</p>
`)
