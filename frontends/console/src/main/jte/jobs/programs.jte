<%-- The list of programs. Choosing one replaces the element #options. --%>
@import dev.millrace.console.jobs.JobSettings
@import dev.millrace.console.jobs.RuleForm
@param java.util.List<String> choices
@param String selected
@param String url
@param boolean analyses = false
<div class="field">
  <label for="program">Program</label>
  <select class="input" id="program" name="program" autocomplete="off" hx-get="${url}" hx-target="#options" hx-swap="outerHTML" hx-sync="this:replace">
    @if(analyses)
      <option value="${RuleForm.ANALYSE}" selected="${selected.equals(RuleForm.ANALYSE)}">Analyse recordings</option>
    @endif
    @for(var choice : choices)
      <option value="${choice}" selected="${choice.equals(selected)}">${choice.equals(JobSettings.COMMAND) ? "Shell command" : choice}</option>
    @endfor
  </select>
</div>
