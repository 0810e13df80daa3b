@import dev.millrace.console.jobs.RulePages
@param dev.millrace.console.frame.ConsoleRequest request
@param RulePages.RuleForm view
<div class="stack" id="options">
  @if(view.present().isPresent() || request.query().optional("program").filter(RulePages.KEEP::equals).isPresent())
    <p class="field__hint">To change the template or the program’s options, select the program again.</p>
  @elseif(view.program().isEmpty())
    <div class="field">
      <label for="template">Template</label>
      <select class="input" id="template" name="template">
        @for(var one : view.templates())
          <option selected="${one.name().equals("standard")}">${one.name()}</option>
        @endfor
      </select>
    </div>
  @elseif(view.program().get().chosen().isPresent())
    !{var instruction = view.program().get().chosen().get();}
    <p class="field__hint">${instruction.description()}</p>
    @for(var option : instruction.options())
      @template.jobs.option(option)
    @endfor
  @else
    @template.frame.field(label = "Command", name = "command", hint = "The command runs in a sandbox, once for each file. It reads standard input or the path {}, and writes to standard output.")
    <label class="check"><input type="checkbox" name="files">Collect files from the output folder</label>
  @endif
  @if(view.program().isPresent())
    @template.frame.field(label = "Output extension", name = "output-extension", required = false, hint = "For example, bam turns liver.sam into liver.bam.")
  @endif
</div>
