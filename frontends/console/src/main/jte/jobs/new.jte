@import dev.millrace.console.frame.Breadcrumb
@import dev.millrace.console.jobs.JobForm
@param dev.millrace.console.frame.ConsoleRequest request
@param JobForm.View view
@template.frame.layout(request = request, title = "New job", above = java.util.List.of(new Breadcrumb("Jobs", "/jobs")), content = @`
<div class="page__body">
  <p class="status-line">Run a program on your files. <span>The input files aren’t changed.</span></p>
  <form class="card card--padded stack job-form" method="post" action="/jobs">
    @template.files.picker(request = request, view = view.inputs())
    <div class="field">
      <label for="program">Program</label>
      <select class="input" id="program" name="program" autocomplete="off" hx-get="/jobs/new/options" hx-target="#options" hx-swap="outerHTML" hx-sync="this:replace">
        @for(var instruction : view.program().instructions())
          <option value="${instruction.name()}" selected="${view.program().chosen().filter(it -> it.name().equals(instruction.name())).isPresent()}">${instruction.name()}</option>
        @endfor
        @if(request.caller().administrator() || request.caller().mayRunCommands())
          <option value="${JobForm.COMMAND}" selected="${view.program().chosen().isEmpty()}">Shell command</option>
        @endif
      </select>
    </div>
    @template.jobs.options(request = request, view = view.program())
    <label class="check"><input type="checkbox" name="save">Save the result to Files</label>
    <div class="stack if-checked">
      @template.files.picker(request = request, view = view.output())
      @template.frame.field(label = "Name", name = "name", required = false, hint = "By default, the result is named after the input files.")
      <label class="check"><input type="checkbox" name="replace">Replace existing files with this name</label>
    </div>
    <div class="row"><button class="button button--primary" type="submit">@template.frame.icon("run")Start job</button></div>
  </form>
</div>
`)
