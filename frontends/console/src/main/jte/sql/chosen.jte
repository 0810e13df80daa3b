@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.sql.SqlPages.SelectedTables view
@for(var table : view.tables())
  @template.sql.columns(request = request, view = table)
@endfor
