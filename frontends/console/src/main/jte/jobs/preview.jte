<%-- What storing results would expose, lock, expire or replace. --%>
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.jobs.ResultPreview.Dialog view
@template.frame.dialog(title = view.title(), action = view.action(), submit = view.button(), content = @`
  @for(var field : view.form().entrySet())
    @for(var value : field.getValue())
      <input type="hidden" name="${field.getKey()}" value="${value}">
    @endfor
  @endfor
  @template.files.previewFields(view.preview(), request.form().checked("shown"))
  <p>${view.note().isEmpty() ? "Check what will happen to the results in their folder." : view.note()}</p>
  @for(var section : view.sections())
    @template.files.moveItems(request = request, title = section.title(), count = section.count(), texts = section.lines())
  @endfor
`)
