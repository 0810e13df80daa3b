<%-- Warns of a link that no one else can open. --%>
@param String url
@if(dev.millrace.http.Hosts.isLoopbackUrl(url))
  <div class="notice notice--warn">
    <span class="notice__mark">@template.frame.icon("warning")</span>
    <div class="notice__text"><p><b>This link works only on this computer,</b> because network access is off. <a href="/network">Enable network access</a></p></div>
  </div>
@endif
