<%-- A toast. One with an action stays until it is closed. --%>
@param String text
@param gg.jte.Content action = null
@param boolean closes = true
<div class="toast" data-fades="${action == null ? "true" : null}">
  <p>${text}</p>
  ${action}
  @if(closes)
    <button class="button button--quiet button--icon" type="button" aria-label="Dismiss" data-close>@template.frame.icon("close")</button>
  @endif
</div>
