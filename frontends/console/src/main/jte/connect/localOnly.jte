<div class="notice notice--warn">
  <span class="notice__mark">@template.frame.icon("warning")</span>
  <div class="notice__text"><p><b>This setup works only on the computer that runs Millrace.</b> To connect another computer, <a href="/network">enable network access</a> and open this page at the server’s network address.</p></div>
</div>
