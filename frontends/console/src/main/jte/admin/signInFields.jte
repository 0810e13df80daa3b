<%-- The fields of the settings whose keys begin with a prefix. --%>
@param dev.millrace.client.operation.SignInAdminOperations.SignInState state
@param String prefix
<div class="columns">
  @for(var setting : state.settings().stream().filter(it -> it.key().startsWith(prefix)).toList())
    !{var id = setting.key().replace('.', '-');}
    <div class="field">
      <label for="${id}">${setting.label()}</label>
      @if(!setting.choices().isEmpty())
        <select class="input" id="${id}" name="${setting.key()}" aria-describedby="${id}-hint">
          @for(var choice : setting.choices())
            <option value="${choice}" selected="${choice.equals(setting.value())}">${choice.replace('-', ' ')}</option>
          @endfor
        </select>
      @elseif(setting.multiline())
        <textarea class="input" id="${id}" name="${setting.key()}" rows="2" spellcheck="false" aria-describedby="${id}-hint">${setting.value()}</textarea>
      @elseif(setting.secret())
        <input class="input" id="${id}" name="${setting.key()}" type="password" autocomplete="new-password" placeholder="${setting.changed() ? "Stored; type to replace it" : null}" aria-describedby="${id}-hint">
        @if(setting.changed())
          <label class="check"><input type="checkbox" name="remove-${setting.key()}">Remove saved value</label>
        @endif
      @else
        <input class="input" id="${id}" name="${setting.key()}" value="${setting.value()}" autocomplete="off" spellcheck="false" aria-describedby="${id}-hint">
      @endif
      <p class="field__hint" id="${id}-hint">${setting.meaning()} <code>${setting.key()}</code>@if(setting.fromFile()) <b>is reset from millrace.toml at each start.</b>@endif</p>
    </div>
  @endfor
</div>
