<%-- The field for one option of an instruction. An empty field stands for the default. --%>
@import dev.millrace.plugin.Option
@param Option option
!{var name = dev.millrace.console.jobs.JobForm.field(option);}
!{var required = dev.millrace.console.jobs.JobForm.isRequired(option);}
@if(option.value() instanceof Option.Value.Flag)
  <label class="check"><input type="checkbox" name="${name}" required="${required}"><span>${option.description()} <code class="muted">${option.name()}</code></span></label>
@else
  <div class="field">
    <label for="${name}">${option.name()}@if(!required) <span class="muted">(optional)</span>@endif</label>
    @if(option.use() == Option.Use.REPEATED)
      <textarea class="input" id="${name}" name="${name}" rows="2" placeholder="One per line" autocapitalize="none" spellcheck="false" aria-describedby="${name}-hint"></textarea>
    @elseif(option.value() instanceof Option.Value.Choice choice)
      <select class="input" id="${name}" name="${name}" required="${required}" aria-describedby="${name}-hint">
        <option value="">${option.usual().isEmpty() ? "Not set" : option.usual() + " (default)"}</option>
        @for(var word : choice.words())
          <option value="${word}">${word}</option>
        @endfor
      </select>
    @elseif(option.value() instanceof Option.Value.Range range)
      <input class="input" id="${name}" name="${name}" type="number" min="${range.least()}" max="${range.most()}" placeholder="${option.usual()}" required="${required}" aria-describedby="${name}-hint">
    @else
      <input class="input" id="${name}" name="${name}" placeholder="${option.usual().isEmpty() ? option.called() : option.usual()}" required="${required}" autocomplete="off" autocapitalize="none" spellcheck="false" aria-describedby="${name}-hint">
    @endif
    <p class="field__hint" id="${name}-hint">${option.description()}</p>
  </div>
@endif
