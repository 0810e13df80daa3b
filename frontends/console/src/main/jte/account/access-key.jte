@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.AccessKeyOperations.IssuedAccessKey view
@template.frame.dialog(title = "Your new access key", next = "/account", content = @`
  <p>Copy the secret key now. It won’t be shown again. Anyone who has it can act with your permissions.</p>
  @template.frame.copy(label = "Endpoint", value = view.endpoint(), id = "endpoint")
  @template.frame.copy(label = "Access key", value = view.accessKey(), id = "access-key")
  @template.frame.copy(label = "Secret key", value = view.secretKey(), id = "secret-key")
  <details>
    <summary>Client configuration</summary>
    <div class="stack">
      @for(var setting : dev.millrace.console.account.AccessKeyPages.settings(view))
        @template.frame.copy(label = setting.tool(), value = setting.text(), id = "setting-" + setting.tool().split(" ")[0])
      @endfor
    </div>
  </details>
`)
