@param dev.millrace.console.frame.ConsoleRequest request
@param String view
@template.frame.layout(request = request, title = "Let other PCs in", content = @`
<div class="page__body">
  <p class="status-line">At first Millrace answers only on its own PC. <span>One setting opens it to your network.</span></p>
  <div class="card card--padded stack job-form">
    @if(!request.caller().administrator())
      <p><b>Ask your administrator to take these steps.</b></p>
    @endif
    <ol class="numbered">
      <li>
        On the PC where Millrace runs, open or make the file <code>millrace.toml</code> in its home, usually <code>~/.millrace</code>. Set <code>api.host</code> there:
        <pre class="job-log">[api]
host = "0.0.0.0"</pre>
      </li>
      <li>Stop Millrace and start it again. It prints its new address, and the fingerprint of its certificate.</li>
      <li>Open that address on another PC. The browser warns about the certificate once: compare the fingerprint, and continue.</li>
      <li>Copy your links again from <a href="/links">Shared links</a>. They then have the new address.</li>
    </ol>
    <p class="muted">Everyone still needs an account or a link. People outside your network also need a way through its router or firewall: put that address into the setting <code>api.url</code>.</p>
  </div>
</div>
`)
