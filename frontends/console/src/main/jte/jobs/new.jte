@import dev.millrace.console.frame.Breadcrumb
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.jobs.JobForm.View view
!{var program = view.program();}
@template.frame.layout(request = request, title = "New job", above = java.util.List.of(new Breadcrumb("Jobs", "/jobs")), content = @`
<div class="page__body">
  @if(view.earlier().isPresent())
    <p class="status-line">Filled in from an earlier job. <span>The new job reads the current versions of all files.</span></p>
  @else
    <p class="status-line">Run a program on your files. <span>The input files aren’t changed.</span></p>
  @endif
  <form class="card card--padded stack job-form" method="post" action="${view.action()}">
    @if(view.sameInputs().isPresent())
      <label class="check"><input type="checkbox" name="same-inputs" checked autocomplete="off"><span>Use the same input: <b>${request.formats().name(view.sameInputs().get())}</b></span></label>
      <div class="if-unchecked">@template.files.picker(request = request, view = view.inputs())</div>
      @if(view.skippedInputs() > 0)
        <div class="if-same">
          <p class="field__hint">This includes ${request.formats().count(view.skippedInputs(), "file")} for which other runs of the same program saved results in the same folder.</p>
          @if(view.computedInputs() > 0)
            <label class="check"><input type="checkbox" name="computed-only" autocomplete="off">Use only the ${request.formats().count(view.computedInputs(), "file")} that this job processed</label>
          @endif
        </div>
      @endif
      @if(view.otherInputs() > 0)
        <div class="if-same">
          <label class="check"><input type="checkbox" name="other-inputs" autocomplete="off">Also use ${request.formats().count(view.otherInputs(), "other file")} that the same program processed into this folder</label>
        </div>
      @endif
    @else
      @template.files.picker(request = request, view = view.inputs())
    @endif
    <fieldset class="field">
      <legend>Results</legend>
      <div class="choices">
        <label class="choice"><input type="radio" name="each" value="" checked="${!view.each()}" autocomplete="off"><span>One result<small>All files are processed together, unless you choose to split them.</small></span></label>
        <label class="choice"><input type="radio" name="each" value="on" checked="${view.each()}" autocomplete="off"><span>One result for each file<small>Results that are up to date are skipped.</small></span></label>
      </div>
    </fieldset>
    @template.jobs.programs(choices = program.choices(), selected = program.original().choice(), url = view.optionsUrl())
    @template.jobs.options(request = request, view = program)
    <label class="check if-combined"><input type="checkbox" name="save" checked="${view.saves()}" autocomplete="off">Save the result to Files</label>
    <div class="stack if-checked">
      @template.files.picker(request = request, view = view.output())
      @template.frame.field(label = "Name", name = "name", value = view.name(), required = false, hint = "The name of the result, or of a new folder if there are several. By default, it is named after the input.")
      <label class="check"><input type="checkbox" name="replace" checked="${!view.name().isEmpty()}" autocomplete="off">Replace existing files with this name</label>
    </div>
    <div class="row"><button class="button button--primary" type="submit">@template.frame.icon("run")Start job</button></div>
  </form>
</div>
`)
