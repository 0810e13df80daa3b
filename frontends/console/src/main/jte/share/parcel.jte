<%-- The card around every page of a share link. --%>
@param String title
@param gg.jte.Content content
@param gg.jte.Content figures = null
@template.frame.document(title = title, content = @`
<div class="public">
  <header class="brand">@template.frame.logo()</header>
  <main class="card parcel">
    <div class="race" aria-hidden="true"><svg viewBox="0 0 720 44" preserveAspectRatio="none"><path d="M-60 13q45 -5 90 0t90 0t90 0t90 0t90 0t90 0t90 0t90 0t90 0" stroke-dasharray="148 25 186 18 139 36"/><path d="M-60 22q45 -5 90 0t90 0t90 0t90 0t90 0t90 0t90 0t90 0t90 0" stroke-dasharray="101 16 125 21 219 20"/><path d="M-60 31q45 -5 90 0t90 0t90 0t90 0t90 0t90 0t90 0t90 0t90 0" stroke-dasharray="192 34 97 28 214 28"/></svg></div>
    <div class="parcel__body">${content}</div>
    @if(figures != null)
      <dl class="figures">${figures}</dl>
    @endif
  </main>
  <footer class="fine-print">You don’t need an account. If you did not expect this link, ask the sender first.</footer>
</div>
`)
