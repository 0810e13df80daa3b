@import dev.millrace.console.connect.ClientSystem
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.connect.ConnectPages.Choice view
@template.frame.layout(request = request, title = "Connect", content = @`
<div class="page__body">
  <p class="status-line">Use your files outside the browser. <span>Choose a tool to get setup commands that you can paste.</span></p>
  <div class="stack job-form">
    @if(view.localOnly())
      @template.connect.localOnly()
    @endif
    @if(view.uncoveredHost().isPresent())
      <div class="notice notice--warn">
        <span class="notice__mark">@template.frame.icon("warning")</span>
        <div class="notice__text">
          <p><b>The network drive needs a new server certificate,</b> because the current one isn’t valid for ${view.uncoveredHost().get()}.</p>
          <p>To replace a self-signed certificate, an administrator can delete the <code>tls</code> folder in the Millrace home directory and restart the node. Connected computers must then accept the new fingerprint.</p>
        </div>
      </div>
    @endif
    <form class="card card--padded stack" method="post" action="/connect">
      <fieldset class="field">
        <legend>Tool</legend>
        <div class="choices">
          <label class="choice"><input type="radio" name="tool" value="COMMAND_LINE" checked><span>Command line<small>Upload folders automatically and run jobs.</small></span></label>
          <label class="choice"><input type="radio" name="tool" value="PYTHON"><span>Python<small>Query your files from a script or notebook.</small></span></label>
          <label class="choice"><input type="radio" name="tool" value="RCLONE" disabled="${view.uncoveredHost().isPresent()}"><span>Network drive<small>Open files in Explorer or Finder, using rclone.</small></span></label>
        </div>
      </fieldset>
      <div class="field">
        <label for="connect-system">Operating system</label>
        <select class="input" id="connect-system" name="system">
          @for(var system : ClientSystem.values())
            <option value="${system.name()}" selected="${system == view.system()}">${system.label()}</option>
          @endfor
        </select>
      </div>
      @template.frame.field(label = "Key name", name = "label", hint = "Helps you recognize the key later, for example “microscope PC”.")
      @template.frame.field(label = "Limit to a bucket or folder", name = "only", required = false, hint = "For example “lab/scans”. Recommended on a shared computer.")
      <div class="field">
        <label for="connect-days">Expires</label>
        <select class="input" id="connect-days" name="days"><option value="30">In 30 days</option><option value="365" selected>In 365 days</option><option value="">Never</option></select>
      </div>
      <div class="row"><button class="button button--primary" type="submit">Create key</button></div>
    </form>
  </div>
</div>
`)
