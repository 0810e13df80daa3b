@param dev.millrace.console.frame.ConsoleRequest request
@param java.util.List<dev.millrace.client.operation.AccountOperations.Credential> credentials
@param String kind
@param String url = "/account"
<div class="scroll" tabindex="0" role="group" aria-label="List of ${kind}s">
  <table class="table table--stacked">
    <thead>
      <tr><th scope="col">Name</th><th scope="col">Address</th><th scope="col">Created</th><th scope="col">Expires</th><th scope="col"><span class="sr-only">Action</span></th></tr>
    </thead>
    <tbody>
      @for(var credential : credentials)
        !{var name = credential.label().isEmpty() ? "(no name)" : credential.label();}
        <tr>
          <th scope="row">${name}@if(credential.limit().isPresent())<br><span class="muted">Restricted to: ${request.formats().text(credential.limit().get().text())}</span>@endif</th>
          <td>${credential.address()}</td>
          <td data-label="Created">${request.formats().time(credential.createdMillis())}</td>
          <td data-label="Expires">${credential.expiresMillis().map(request.formats()::time).orElse("Never")}</td>
          <td class="num">
            @if(credential.current())
              <span class="badge badge--live">Current</span>
            @else
              <button class="button" type="button" hx-post="${url}/credentials/${credential.id()}/revoke" aria-label="Revoke the ${kind} ${name}">Revoke</button>
            @endif
          </td>
        </tr>
      @endfor
    </tbody>
  </table>
</div>
