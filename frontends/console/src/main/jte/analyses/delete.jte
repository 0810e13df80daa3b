@import dev.millrace.console.analyses.AnalysisDeletions
@import dev.millrace.console.analyses.ListPages
@param dev.millrace.console.frame.ConsoleRequest request
@param AnalysisDeletions.Dependents view
!{var count = view.results().size();}
@template.frame.dialog(title = count == 1 ? "Delete this analysis?" : "Delete " + count + " analyses?", action = ListPages.url(view.selection().folder(), "/delete"), submit = "Delete", danger = true, content = @`
  @template.files.selected(view.selection())
  <p>${AnalysisDeletions.EFFECT}</p>
`)
