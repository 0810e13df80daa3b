@import dev.millrace.console.jobs.JobForm
@param dev.millrace.console.frame.ConsoleRequest request
@param JobForm.Choice view
<div class="stack" id="options">
  @if(view.chosen().isPresent())
    <p class="field__hint">${view.chosen().get().description()}${view.chosen().get().files() ? " It creates files, so save its result to Files." : ""}</p>
    @if(view.chosen().get().name().equals("compress"))
      <p class="field__hint">Multiple files are joined into one, and their names are lost. To keep them separate, use archive.</p>
    @endif
    @for(var option : view.chosen().get().options())
      @if(JobForm.isRequired(option))
        @template.jobs.option(option)
      @endif
    @endfor
  @else
    <div class="field">
      <label for="command">Command</label>
      <textarea class="input" id="command" name="command" rows="3" required autocapitalize="none" spellcheck="false" aria-describedby="command-hint"></textarea>
      <p class="field__hint" id="command-hint">The input is split into tasks, and the command runs once per task in a sandbox. It reads whole lines or records from standard input, and writes to standard output.</p>
    </div>
  @endif
  <details class="fold">
    <summary>@template.frame.icon("right")More options</summary>
    <div class="stack">
      @if(view.chosen().isPresent())
        @for(var option : view.chosen().get().options())
          @if(!JobForm.isRequired(option))
            @template.jobs.option(option)
          @endif
        @endfor
      @else
        @template.jobs.commandOptions()
      @endif
      <label class="check"><input type="checkbox" name="each">One result for each file (skips results that are up to date)</label>
      @template.frame.field(label = "Output extension", name = "output-extension", required = false, hint = "Applies if each file gets its own result. For example, bam turns liver.sam into liver.bam.")
      <label class="check"><input type="checkbox" name="unpack">Decompress gzip and zstd inputs first</label>
      <label class="check"><input type="checkbox" name="fresh">Ignore cached results</label>
      <label class="check"><input type="checkbox" name="volunteers">Use volunteer PCs, if the bucket allows it</label>
    </div>
  </details>
</div>
