<%-- What a copy or a restore would destroy, lock or expose. --%>
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.files.ChangePreview.Dialog view
@template.frame.dialog(title = view.verb() + " " + request.formats().count(view.sections().getFirst().count(), "file") + "?", action = view.action(), submit = view.verb(), content = @`
  @template.files.previewFields(view.fields(), request.form().checked("shown"))
  @for(var section : view.sections().reversed())
    @template.files.moveItems(request = request, title = section.title(), count = section.count(), texts = section.lines())
  @endfor
`)
