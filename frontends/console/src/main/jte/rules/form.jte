@import dev.millrace.console.jobs.RulePages
@import dev.millrace.client.operation.RuleOperations.FindingDetail
@param dev.millrace.console.frame.ConsoleRequest request
@param RulePages.RuleForm view
!{var present = view.present().map(it -> it.rule()).orElse(null);}
!{var options = view.options();}
@template.frame.layout(request = request, title = present == null ? "New rule" : "Edit the rule", above = present == null ? view.folder().crumbs(request, true) : java.util.List.of(new dev.millrace.console.frame.Breadcrumb("Rules", "/rules"), new dev.millrace.console.frame.Breadcrumb(present.name(), RulePages.url(present.name()))), content = @`
<div class="page__body">
  @if(present == null)
    <p class="status-line">Do this for every new file. <span>Also for those that are there already.</span></p>
  @else
    <p class="status-line">Change what the rule does. <span>It then checks all its files again.</span></p>
  @endif
  <form class="card card--padded stack job-form" method="post" action="${present == null ? view.folder().url("/new-rule") : RulePages.url(present.name()) + "/edit"}">
    <input type="hidden" name="each" value="on">
    <div class="field">
      <label for="program">Program</label>
      <select class="input" id="program" name="program" autocomplete="off" hx-get="${view.folder().url("/rule-options")}" hx-target="#options" hx-swap="outerHTML" hx-sync="this:replace">
        @if(present != null)
          <option value="${RulePages.KEEP}">As it is: ${present.program()}</option>
        @endif
        <option value="${RulePages.ANALYSE}">Analyse recordings</option>
        @for(var instruction : view.instructions())
          <option value="${instruction.name()}">${instruction.name()}</option>
        @endfor
        @if(request.caller().administrator() || request.caller().mayRunCommands())
          <option value="${dev.millrace.console.jobs.JobForm.COMMAND}">A shell command</option>
        @endif
      </select>
    </div>
    @template.rules.options(request = request, view = view)
    @if(present != null)
      @template.frame.field(label = "Folder of the files", name = "input", value = RulePages.path(present.input()), hint = "Write it as bucket/folder/, or as a pattern.")
    @endif
    @template.frame.field(label = "Only files named", name = "include", value = view.include(), required = false, hint = "For example *.csv")
    @template.frame.field(label = "Folder for the results", name = "output", value = view.output(), hint = "Write it as bucket/folder/. It must be outside this folder.")
    @template.frame.field(label = "Quiet time in seconds", name = "quiet", type = "number", value = options.quietSeconds() == 0 ? "" : String.valueOf(options.quietSeconds()), required = false, hint = "For files that grow: a file is processed once it has not changed for this long.")
    <label class="check"><input type="checkbox" name="each-version" checked="${options.eachVersion()}">Keep a result for each version, for a device that always writes the same name</label>
    <label class="check"><input type="checkbox" name="prune" checked="${options.prune()}">Delete a result when its file is deleted</label>
    <div class="field">
      <label for="findings">Notify the recipients of alerts when a recording needs attention</label>
      <select class="input" id="findings" name="findings" aria-describedby="findings-hint">
        <option value="">No</option>
        <option value="link" selected="${options.findings().equals(java.util.Optional.of(FindingDetail.LINK))}">Yes, with only a link</option>
        <option value="details" selected="${options.findings().equals(java.util.Optional.of(FindingDetail.DETAILS))}">Yes, with name and finding</option>
      </select>
      <p class="field__hint" id="findings-hint"><b>This is not an alarm system:</b> a message can come late, or not at all. Your administrator chooses the recipients. A name and a finding are a patient’s data.</p>
    </div>
    @if(present == null)
      @template.frame.field(label = "Name of the rule", name = "name", value = view.name())
    @endif
    <div class="row"><button class="button button--primary" type="submit">@template.frame.icon("run")${present == null ? "Add the rule" : "Save the rule"}</button></div>
  </form>
</div>
`)
