@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.admin.PolicyPages.Choice view
@template.frame.dialog(title = "Attach a policy to " + view.name(), action = view.url() + "/attach", submit = "Attach", content = @`
  <div class="field">
    <label for="attach-policy">Policy</label>
    <select class="input" id="attach-policy" name="policy" required>
      <option value="">Select…</option>
      @for(var policy : view.policies())
        <option value="${policy}">${request.formats().name(policy)}</option>
      @endfor
    </select>
  </div>
`)
