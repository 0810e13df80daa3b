@import dev.millrace.console.jobs.RulePages
@import dev.millrace.client.operation.RuleOperations.FindingDetail
@param dev.millrace.console.frame.ConsoleRequest request
@param RulePages.RuleForm view
!{var present = view.present().map(it -> it.rule()).orElse(null);}
!{var options = view.options();}
@template.frame.layout(request = request, title = present == null ? "New rule" : "Edit rule", above = present == null ? view.folder().crumbs(request, true) : java.util.List.of(new dev.millrace.console.frame.Breadcrumb("Rules", "/rules"), new dev.millrace.console.frame.Breadcrumb(present.name(), RulePages.url(present.name()))), content = @`
<div class="page__body">
  @if(present == null)
    <p class="status-line">Run a program on every new file. <span>Existing files are processed too.</span></p>
  @else
    <p class="status-line">Change what the rule does. <span>After you save, it checks all its files again.</span></p>
  @endif
  <form class="card card--padded stack job-form" method="post" action="${present == null ? view.folder().url("/new-rule") : RulePages.url(present.name()) + "/edit"}">
    <input type="hidden" name="each" value="on">
    <div class="field">
      <label for="program">Program</label>
      <select class="input" id="program" name="program" autocomplete="off" hx-get="${view.folder().url("/rule-options")}" hx-target="#options" hx-swap="outerHTML" hx-sync="this:replace">
        @if(present != null)
          <option value="${RulePages.KEEP}">Unchanged: ${present.program()}</option>
        @endif
        <option value="${RulePages.ANALYSE}">Analyse recordings</option>
        @for(var instruction : view.instructions())
          <option value="${instruction.name()}">${instruction.name()}</option>
        @endfor
        @if(request.caller().administrator() || request.caller().mayRunCommands())
          <option value="${dev.millrace.console.jobs.JobForm.COMMAND}">Shell command</option>
        @endif
      </select>
    </div>
    @template.rules.options(request = request, view = view)
    @if(present != null)
      @template.frame.field(label = "Input folder", name = "input", value = RulePages.path(present.input()), hint = "Enter bucket/folder/ or a pattern.")
    @endif
    @template.frame.field(label = "File name filter", name = "include", value = view.include(), required = false, hint = "For example *.csv")
    @template.frame.field(label = "Output folder", name = "output", value = view.output(), hint = "Enter bucket/folder/. It must be outside the input folder.")
    @template.frame.field(label = "Quiet period in seconds", name = "quiet", type = "number", value = options.quietSeconds() == 0 ? "" : String.valueOf(options.quietSeconds()), required = false, hint = "Wait until a file has been unchanged for this long. Use this for files that are still being written.")
    <label class="check"><input type="checkbox" name="each-version" checked="${options.eachVersion()}">Keep a result for each version (for devices that reuse one file name)</label>
    <label class="check"><input type="checkbox" name="prune" checked="${options.prune()}">Delete a result when its input file is deleted</label>
    <div class="field">
      <label for="findings">Send an alert when a recording needs review</label>
      <select class="input" id="findings" name="findings" aria-describedby="findings-hint">
        <option value="">No</option>
        <option value="link" selected="${options.findings().equals(java.util.Optional.of(FindingDetail.LINK))}">Yes, with only a link</option>
        <option value="details" selected="${options.findings().equals(java.util.Optional.of(FindingDetail.DETAILS))}">Yes, with name and finding</option>
      </select>
      <p class="field__hint" id="findings-hint"><b>This is not an alarm system:</b> alerts may arrive late or not at all. Your administrator chooses the recipients. Names and findings are patient data.</p>
    </div>
    @if(present == null)
      @template.frame.field(label = "Rule name", name = "name", value = view.name())
    @endif
    <div class="row"><button class="button button--primary" type="submit">@template.frame.icon("run")${present == null ? "Create rule" : "Save rule"}</button></div>
  </form>
</div>
`)
