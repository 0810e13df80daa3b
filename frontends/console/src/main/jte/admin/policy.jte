@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.PolicyOperations.SetPolicy view
@template.frame.dialog(title = view.name().isEmpty() ? "New policy" : "Edit policy", action = dev.millrace.console.admin.PolicyPages.PATH, submit = "Save policy", content = @`
  @template.frame.field(label = "Name", name = "name", value = view.name(), hint = "If a policy with this name exists, it is replaced wherever it is attached.")
  <div class="field">
    <label for="policy-document">Policy document (JSON)</label>
    <textarea class="input" id="policy-document" name="document" rows="14" required spellcheck="false" autocapitalize="none">${view.document()}</textarea>
  </div>
`)
