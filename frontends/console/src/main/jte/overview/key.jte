@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.FirstDayOperations.FirstDay view
@template.frame.dialog(title = "Save the master key", action = "/first-day/key?number=" + view.keyNumber(), submit = "I have saved a copy", content = @`
<p>All files are encrypted with this key. If it is lost, it can’t be recreated and your files can’t be read.</p>
<p>On the machine that runs Millrace, it is in the ${view.keyFile().isPresent() ? "file" : "variable"} <code class="job-text">${view.keyFile().orElse("MILLRACE_MASTER_KEYS")}</code>.</p>
<p>Copy ${view.keyFile().isPresent() ? "that file" : "its value"} to a USB stick that you lock away, or into your password manager. Anyone with both the key and the disks can read all files, so it is never sent to a browser.</p>
`)
