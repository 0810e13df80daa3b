@import dev.millrace.client.access.Right
@import dev.millrace.console.files.Folder
@import dev.millrace.model.KeyPaths
@param dev.millrace.console.frame.ConsoleRequest request
@param java.util.List<dev.millrace.client.operation.LinkOperations.Link> shares
<section aria-labelledby="received">
  <div class="section-head"><h2 id="received">Shared with you</h2></div>
  <div class="card">
    <table class="table table--stacked">
      <thead><tr><th scope="col">Name</th><th scope="col">From</th><th scope="col">Permissions</th><th scope="col"><span class="sr-only">Actions</span></th></tr></thead>
      <tbody>
        @for(var share : shares)
          !{var name = request.formats().name(share.resultName().orElse(KeyPaths.name(share.bucket() + "/" + share.path())));}
          <tr>
            <th scope="row">
              @if(share.folder())
                <a class="file file--folder" href="${new Folder(share.bucket(), share.path()).url()}">@template.frame.icon("folder")<span>${name}</span></a>
              @else
                <a class="file" href="/received/${share.id()}" hx-boost="false">@template.frame.icon("download")<span>${name}</span></a>
              @endif
            </th>
            <td data-label="From">${share.user()}</td>
            <td data-label="Permissions">${Right.words(share.rights()).replace(",", ", ")}</td>
            <td class="num"><button class="button" type="button" hx-get="/received/${share.id()}/remove" aria-label="Remove ${name}">Remove</button></td>
          </tr>
        @endfor
      </tbody>
    </table>
  </div>
</section>
