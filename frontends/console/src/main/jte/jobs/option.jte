<%-- The field for one option of an instruction. An empty field stands for the default. --%>
@import dev.millrace.console.jobs.ArgumentFields
@import dev.millrace.plugin.Option
@param ArgumentFields arguments
@param dev.millrace.console.jobs.FieldValues fields
@param Option option
!{var name = ArgumentFields.name(option);}
!{var value = fields.value(name);}
!{var required = arguments.isRequired(option);}
@if(option.value() instanceof Option.Value.Flag)
  <label class="check"><input type="checkbox" name="${name}" checked="${fields.isSet(name)}" required="${required}" autocomplete="off"><span>${option.description()} <code class="muted">${option.name()}</code></span></label>
@elseif(arguments.isMultiline(option))
  @template.jobs.area(fields = fields, label = option.name(), name = name, required = required, hint = option.description() + (option.use() == Option.Use.REPEATED ? ". Enter one per line." : ""))
@else
  <div class="field">
    <label for="${name}">${option.name()}@if(!required) <span class="muted">(optional)</span>@endif</label>
    @if(option.value() instanceof Option.Value.Choice choice)
      <select class="input" id="${name}" name="${name}" required="${required}" autocomplete="off" aria-describedby="${name}-hint">
        <option value="">${option.usual().isEmpty() ? "Not set" : option.usual() + " (default)"}</option>
        @for(var word : choice.words())
          <option value="${word}" selected="${word.equals(value)}">${word}</option>
        @endfor
        @if(!value.isEmpty() && !choice.words().contains(value))
          <option value="${value}" selected>${value}</option>
        @endif
      </select>
    @elseif(option.value() instanceof Option.Value.Range range)
      <input class="input" id="${name}" name="${name}" value="${value}" type="number" min="${range.least()}" max="${range.most()}" placeholder="${option.usual()}" required="${required}" aria-describedby="${name}-hint">
    @else
      <input class="input" id="${name}" name="${name}" value="${value}" placeholder="${option.usual().isEmpty() ? option.called() : option.usual()}" required="${required}" autocomplete="off" autocapitalize="none" spellcheck="false" aria-describedby="${name}-hint">
    @endif
    <p class="field__hint" id="${name}-hint">${option.description()}</p>
  </div>
@endif
