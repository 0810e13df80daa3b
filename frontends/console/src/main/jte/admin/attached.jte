@import dev.millrace.console.admin.PolicyPages
@import dev.millrace.console.frame.Url
@param dev.millrace.console.frame.ConsoleRequest request
@param java.util.List<String> policies
@param String url
<section class="card" aria-labelledby="policies">
  <div class="card__head"><h2 id="policies">Policies</h2><button class="button push" type="button" hx-get="${url}/attach">@template.frame.icon("plus")Attach policy</button></div>
  @if(policies.isEmpty())
    <p class="card--padded muted">No policies are attached.</p>
  @else
    <div class="scroll" tabindex="0" role="group" aria-label="Policies">
      <table class="table">
        <thead>
          <tr><th scope="col">Name</th><th scope="col"><span class="sr-only">Actions</span></th></tr>
        </thead>
        <tbody>
          @for(var policy : policies)
            !{var name = request.formats().name(policy);}
            <tr>
              <th scope="row"><a href="${PolicyPages.PATH}">${name}</a></th>
              <td class="num"><button class="button" type="button" hx-post="${Url.of(url + "/detach", "policy", policy)}" aria-label="Detach ${name}">Detach</button></td>
            </tr>
          @endfor
        </tbody>
      </table>
    </div>
  @endif
</section>
