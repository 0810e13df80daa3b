@param dev.millrace.console.frame.ConsoleRequest request
@param String view
@template.frame.layout(request = request, title = "Network access", content = @`
<div class="page__body">
  <p class="status-line">By default, only the computer that runs Millrace can connect. <span>Follow these steps to allow others.</span></p>
  <div class="card card--padded stack job-form">
    @if(!request.caller().administrator())
      <p><b>Ask your administrator to take these steps.</b></p>
    @endif
    <ol class="numbered">
      <li>
        On the computer that runs Millrace, open or create <code>millrace.toml</code> in the Millrace home directory, usually <code>~/.millrace</code>. Set <code>api.host</code> there:
        <pre class="job-log">[api]
host = "0.0.0.0"</pre>
      </li>
      <li>If you use the default self-signed certificate, delete the <code>tls</code> folder in the same directory. Millrace then creates a new certificate that covers its network address.</li>
      <li>Restart Millrace. It prints its new address and its certificate fingerprint.</li>
      <li>Open that address on another computer. When the browser warns about the certificate, check that the fingerprint matches before you continue.</li>
      <li>Copy your links again from <a href="/links">Shared links</a>, so that they use the new address.</li>
    </ol>
    <p class="muted">Everyone still needs an account or a link. For access from outside your network, also configure your router or firewall, and set the public address in <code>api.url</code>.</p>
  </div>
</div>
`)
