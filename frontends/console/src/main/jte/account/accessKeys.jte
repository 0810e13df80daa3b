@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.AccessKeyOperations.AccessKeys s3
@param String url = "/account"
!{var own = url.equals("/account");}
<section class="card" aria-labelledby="access-keys">
  <div class="card__head"><h2 id="access-keys">S3 access keys</h2>@if(own)<button class="button push" type="button" hx-get="/account/new-access-key">@template.frame.icon("plus")New access key</button>@endif</div>
  @if(s3.keys().isEmpty())
    <p class="card--padded muted">${own ? "An access key lets an S3 tool act with your permissions, at " + s3.endpoint() : "This account has no access keys"}.</p>
  @else
    <div class="scroll" tabindex="0" role="group" aria-label="List of access keys">
      <table class="table table--stacked">
        <thead>
          <tr><th scope="col">Name</th><th scope="col">Access key</th><th scope="col">Created</th><th scope="col">Expires</th><th scope="col"><span class="sr-only">Action</span></th></tr>
        </thead>
        <tbody>
          @for(var key : s3.keys())
            <tr>
              <th scope="row">${key.label().isEmpty() ? "(no name)" : key.label()}@if(key.limit().isPresent() || key.policy().isPresent())<br><span class="muted">Restricted to: ${request.formats().text(key.limitText())}</span>@endif</th>
              <td><code>${key.accessKey()}</code></td>
              <td data-label="Created">${request.formats().time(key.createdMillis())}</td>
              <td data-label="Expires">${key.expiresMillis().map(request.formats()::time).orElse("Never")}</td>
              <td class="num"><button class="button" type="button" hx-post="${url}/access-keys/${dev.millrace.console.frame.Url.encode(key.accessKey())}/revoke" aria-label="Revoke the access key ${key.accessKey()}">Revoke</button></td>
            </tr>
          @endfor
        </tbody>
      </table>
    </div>
  @endif
</section>
