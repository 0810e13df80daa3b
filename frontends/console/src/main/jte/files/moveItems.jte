<%-- One list of a plan. --%>
@import dev.millrace.console.files.MoveForm
@param dev.millrace.console.frame.ConsoleRequest request
@param String title
@param java.util.List<String> texts
@param long count = 0
!{long all = Math.max(count, texts.size());}
@if(all > 0)
  <h3>${title} (${request.formats().number(all)})</h3>
  <div class="erase-list" tabindex="0" role="group" aria-label="${title}">
    <ul class="small">
      @for(var text : texts.stream().limit(MoveForm.MAX_SHOWN).toList())
        <li>${request.formats().text(text)}</li>
      @endfor
      !{int shown = Math.min(texts.size(), MoveForm.MAX_SHOWN);}
      @if(all > shown)
        <li>and ${request.formats().number(all - shown)} more</li>
      @endif
    </ul>
  </div>
@endif
