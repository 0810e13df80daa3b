<%-- Asks before a job replaces existing files. --%>
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.jobs.JobOutput.Dialog view
@template.frame.dialog(title = "Replace existing files?", action = "/jobs", submit = "Start job", content = @`
  @for(var field : view.form().entrySet())
    @for(var value : field.getValue())
      <input type="hidden" name="${field.getKey()}" value="${value}">
    @endfor
  @endfor
  @template.files.previewFields(view.preview(), request.form().checked("shown"))
  <p>The result replaces any of these files that has the same name as one of its own. If someone saves such a file from now on, the job keeps that file and reports the conflict.</p>
  @template.files.moveItems(request = request, title = view.files().title(), count = view.files().count(), texts = view.files().lines())
`)
