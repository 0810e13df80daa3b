<%-- The hidden fields of a ChangePreview, and a notice if its dialog has come back. --%>
@param java.util.Map<String, String> fields
@param boolean outdated = false
@for(var field : fields.entrySet())
  <input type="hidden" name="${field.getKey()}" value="${field.getValue()}">
@endfor
@if(outdated)
  <div class="notice notice--warn" role="alert"><span class="notice__mark">@template.frame.icon("warning")</span><p class="notice__text">Something changed while this dialog was open. Review the updated preview and confirm again.</p></div>
@endif
