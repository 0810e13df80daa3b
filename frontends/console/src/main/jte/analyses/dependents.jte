@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.analyses.AnalysisDeletions.Dependents view
!{var count = view.results().size();}
@template.frame.dialog(title = count == 1 ? "An analysis depends on this data" : count + " analyses depend on this data", action = view.selection().folder().url("/delete"), submit = "Delete data", danger = true, content = @`
  @template.files.selected(view.selection())
  <p>Any remaining analysis keeps its cleaned copy of the data, but can’t be run again. You can delete it under Analyses.</p>
  <div class="scroll chart-table" tabindex="0" role="group" aria-label="Analyses">
    <ul class="small">
      @for(var result : view.results().stream().limit(100).toList())
        <li><b>${result.bucket().value()}/${request.formats().name(result.path().value())}</b> ${view.includes(result) ? "will be deleted with its folder" : "will be kept"}</li>
      @endfor
      @if(count > 100)
        <li>and ${count - 100} more</li>
      @endif
    </ul>
  </div>
`)
