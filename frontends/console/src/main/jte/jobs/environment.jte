@param dev.millrace.console.jobs.ProgramForm view
<div class="field">
  <label for="software">Environment</label>
  <select class="input" id="software" name="software" autocomplete="off" aria-describedby="software-hint">
    <option value="">None</option>
    @for(var environment : view.environments())
      <option value="${environment.value()}" selected="${environment.value().equals(view.fields().value("software"))}">${environment.label()}</option>
    @endfor
  </select>
  <p class="field__hint" id="software-hint">The conda environment or container image that provides the command’s programs. Without one, it uses those installed on the machines. Store one with <code>millrace environments add</code>.</p>
</div>
