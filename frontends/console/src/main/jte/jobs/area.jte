<%-- A labelled text area. HTML drops a line break at the start of one, so one is added there. --%>
@param dev.millrace.console.jobs.FieldValues fields
@param String label
@param String name
@param String hint
@param boolean required = false
@param int rows = 2
<div class="field">
  <label for="field-${name}">${label}@if(!required) <span class="muted">(optional)</span>@endif</label>
  <textarea class="input" id="field-${name}" name="${name}" rows="${Math.clamp(fields.value(name).lines().count(), rows, 16)}" required="${required}" autocomplete="off" autocapitalize="none" spellcheck="false" aria-describedby="field-${name}-hint">${"\n" + fields.value(name)}</textarea>
  <p class="field__hint" id="field-${name}-hint">${hint}</p>
</div>
