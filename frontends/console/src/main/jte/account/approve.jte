@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.SignInOperations.ApprovalRequest view
@template.frame.layout(request = request, title = "Sign-in request", content = @`
<div class="page__body">
  <form class="card card--padded stack" method="post" action="/approve">
    <h2>Does your program show the code ${view.userCode()}?</h2>
    <p>A program at the address <b>${view.address()}</b> wants to sign in as <b>${request.caller().name()}</b>, with all your permissions. It identifies itself as “${view.label()}”.</p>
    <p class="muted">Approve only if you have just started it yourself. If someone sent you this link, deny the request.</p>
    <input type="hidden" name="code" value="${view.userCode()}">
    <div class="row">
      <button class="button button--primary" type="submit" name="approve" value="on">Approve</button>
      <button class="button" type="submit">Deny</button>
    </div>
  </form>
</div>
`)
