@import dev.millrace.client.access.Right
@import dev.millrace.console.frame.Url
@param dev.millrace.console.frame.ConsoleRequest request
@param java.util.List<dev.millrace.client.access.Grant> grants
@param String url
<section class="card" aria-labelledby="rights">
  <div class="card__head"><h2 id="rights">Permissions</h2><button class="button push" type="button" hx-get="${url}/grant">@template.frame.icon("plus")Grant access</button></div>
  @if(grants.isEmpty())
    <p class="card--padded muted">No permissions on any bucket or folder.</p>
  @else
    <div class="scroll" tabindex="0" role="group" aria-label="Permissions">
      <table class="table table--stacked">
        <thead>
          <tr><th scope="col">Bucket or folder</th><th scope="col">Permissions</th><th scope="col"><span class="sr-only">Actions</span></th></tr>
        </thead>
        <tbody>
          @for(var grant : grants)
            !{var place = request.formats().name(grant.place());}
            !{var words = Right.words(grant.rights());}
            <tr>
              <th scope="row">${place}</th>
              <td>${words.replace(",", ", ")}</td>
              <td class="num"><button class="button" type="button" hx-post="${Url.of(url + "/revoke", "bucket", grant.bucket(), "prefix", grant.prefix(), "right", words)}" aria-label="Revoke permissions on ${place}">Revoke</button></td>
            </tr>
          @endfor
        </tbody>
      </table>
    </div>
  @endif
</section>
