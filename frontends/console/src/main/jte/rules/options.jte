@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.jobs.RuleForm view
!{var program = view.program();}
!{var fields = view.fields();}
@if(program.isPresent())
  @template.jobs.options(request = request, view = program.get())
@else
  <div class="stack" id="options">
    <div class="field">
      <label for="template">Template</label>
      <select class="input" id="template" name="template" autocomplete="off">
        @if(!fields.isSet("template"))
          <option value="" selected>Keep the current settings</option>
        @endif
        @for(var one : view.templates())
          <option value="${one.name()}" selected="${one.name().equals(fields.value("template"))}">${one.name()}</option>
        @endfor
      </select>
    </div>
    <div class="field">
      <label for="findings">Send an alert when a recording needs review</label>
      <select class="input" id="findings" name="findings" autocomplete="off" aria-describedby="findings-hint">
        <option value="">No</option>
        <option value="link" selected="${fields.value("findings").equals("link")}">Yes, with only a link</option>
        <option value="details" selected="${fields.value("findings").equals("details")}">Yes, with name and finding</option>
      </select>
      <p class="field__hint" id="findings-hint"><b>This is not an alarm system:</b> alerts may arrive late or not at all. Your administrator chooses the recipients. Names and findings are patient data.</p>
    </div>
  </div>
@endif
