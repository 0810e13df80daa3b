@import dev.millrace.console.frame.Crumb
@import dev.millrace.console.frame.Url
@import dev.millrace.console.jobs.JobForm
@param dev.millrace.console.frame.Visit visit
@param JobForm.View view
@template.frame.layout(visit = visit, title = "New job", above = java.util.List.of(new Crumb("Jobs", "/jobs")), content = @`
<div class="page__body">
  <p class="voice">Run a program on your files. <span>They stay as they are.</span></p>
  <form class="card card--padded stack job-form" method="post" action="/jobs">
    @if(view.inputs().isEmpty())
      @template.frame.field(label = "Input", name = "path", hint = "A file as bucket/name, or a folder as bucket/folder/. Or select files on the page Files, and choose Run there.")
    @else
      <fieldset class="job-form__inputs">
        <legend>Input</legend>
        @for(var input : view.inputs())
          <label class="check"><input type="checkbox" name="input" value="${Url.encode(input.toString())}" checked>@template.frame.icon(input.isFolder() ? "folder" : "file")<span>${visit.formats().name(input.toString())}</span></label>
        @endfor
      </fieldset>
    @endif
    <div class="field">
      <label for="program">Program</label>
      <select class="input" id="program" name="program" autocomplete="off" hx-get="/jobs/new/options" hx-target="#options" hx-swap="outerHTML" hx-sync="this:replace">
        @for(var instruction : view.instructions())
          <option value="${instruction.name()}" selected="${view.chosen().filter(it -> it.name().equals(instruction.name())).isPresent()}">${instruction.name()}</option>
        @endfor
        @if(visit.caller().administrator() || visit.caller().mayRunCommands())
          <option value="${JobForm.COMMAND}" selected="${view.chosen().isEmpty()}">A shell command</option>
        @endif
      </select>
    </div>
    @template.jobs.options(visit = visit, view = view)
    @template.frame.field(label = "Store the result as", name = "output", required = false, hint = "A file as bucket/name, or bucket/folder/ if the program makes files. A result without a name stays for a while, and longer with each download.")
    <label class="check"><input type="checkbox" name="unpack">Decompress gzip and zstd inputs first</label>
    <label class="check"><input type="checkbox" name="each">One output for each input; those that are up to date stay</label>
    <label class="check"><input type="checkbox" name="replace">Replace what has this name</label>
    <label class="check"><input type="checkbox" name="fresh">Compute again, even if the result is known</label>
    <label class="check"><input type="checkbox" name="volunteers">Let volunteers help, if the bucket allows it</label>
    <div class="row"><button class="button button--primary" type="submit">@template.frame.icon("run")Start the job</button></div>
  </form>
</div>
`)
