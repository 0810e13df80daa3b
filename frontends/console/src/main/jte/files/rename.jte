@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.files.Selection view
@template.frame.dialog(title = "Rename " + request.formats().name(view.firstName()), action = view.folder().url("/rename"), submit = "Rename", content = @`
  @template.files.selected(view)
  <div data-rename>@template.frame.field(label = "New name", name = "name", value = view.firstName(), hint = "Earlier versions, links and analyses are kept.")</div>
  @if(view.files().isEmpty())
    <label class="check"><input type="checkbox" name="join">Merge if a folder with this name exists</label>
  @endif
`)
