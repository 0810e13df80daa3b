<%-- The view is empty for people who aren't administrators. --%>
@param dev.millrace.console.frame.ConsoleRequest request
@param java.util.Optional<dev.millrace.client.operation.NetworkOperations.NetworkAccess> view
@template.frame.layout(request = request, title = "Network access", content = @`
<div class="page__body">
  @if(view.isEmpty())
    <p class="status-line">Only administrators can change network access. <span>If a link doesn’t open on another computer, ask your administrator to enable it.</span></p>
  @else
    !{var access = view.get();}
    <p class="status-line">@if(access.enabled())Other computers can connect. <span>Everyone still needs an account or a link.</span>@else Only the computer that runs Millrace can connect directly.@endif</p>
    <div class="card card--padded stack job-form">
      @if(access.switchable())
        <button class="switch" type="button" role="switch" aria-checked="${String.valueOf(access.enabled())}" hx-get="/network/${access.enabled() ? "disable" : "enable"}">Enable network access</button>
      @else
        <p>This machine’s settings decide where Millrace listens. To change that, set <code>api.host</code> in <code>millrace.toml</code> and restart Millrace.</p>
      @endif
      @if(!dev.millrace.http.Hosts.isLoopbackUrl(access.url()))
        @template.frame.copy(label = "Address", value = access.url())
      @endif
      @if(access.enabled())
        <div class="field">
          <b>Certificate fingerprint (SHA-256)</b>
          <code class="job-text">${access.fingerprint().orElse("")}</code>
          <p class="field__hint">If a browser warns about the certificate, check that it shows this fingerprint before you continue.</p>
        </div>
        <p class="muted">Links that you copied earlier may still have the old address, so copy them again from <a href="/links">Shared links</a>. If another computer can’t connect, check this computer’s firewall.</p>
        <div class="row"><a class="button button--primary" href="/people">Invite people</a></div>
      @elseif(access.switchable())
        <p class="muted">Turn this on so that invitations and shared links work on other computers in your network. Connections are encrypted, and Millrace doesn’t need to restart.</p>
      @endif
    </div>
  @endif
</div>
`)
