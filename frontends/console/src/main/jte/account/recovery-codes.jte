@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.account.SecondFactorForms.Recovery view
<div class="stack recovery">
  <h2 id="dialog-title">Your recovery codes</h2>
  <p>Two-factor authentication is on. If you lose your phone, you can use each of these codes once to sign in. Print them or write them down now, because they won’t be shown again.</p>
  <ul>
    @for(var code : view.codes())
      <li><code>${code}</code></li>
    @endfor
  </ul>
  <a class="button button--primary" href="${view.next()}" hx-boost="false">I have saved them</a>
</div>
