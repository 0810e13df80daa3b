@import dev.millrace.client.access.Right
@import dev.millrace.console.frame.Url
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.access.GranteePages.Members view
!{var folder = view.folder();}
<section class="card" aria-labelledby="members">
  <div class="card__head"><h2 class="job-text" id="members">People and groups in ${request.formats().name(folder.path())}</h2></div>
  <div class="scroll" tabindex="0" role="group" aria-label="People and groups">
    <table class="table table--stacked">
      <thead class="sr-only">
        <tr><th scope="col">Name and role</th><th scope="col">Action</th></tr>
      </thead>
      <tbody>
        @for(var grantee : view.grantees())
          !{var inherited = grantee.revocableRightsOn(folder).isEmpty();}
          <tr>
            <td class="table__text"><a href="/people/${grantee.id()}">${grantee.label()}</a><br><span class="muted">${grantee.describe(folder)}${inherited ? ", inherited from a parent folder" : ""}</span></td>
            <td class="num">
              !{var share = Url.of("/access/share", "place", folder.path(), "who", grantee.id());}
              @if(!grantee.rightsOn(folder).contains(Right.SHARE))
                <button class="button" type="button" hx-post="${share}&allow=on" aria-label="Allow sharing: ${grantee.label()}">Allow sharing</button>
              @elseif(grantee.revocableRightsOn(folder).contains(Right.SHARE))
                <button class="button" type="button" hx-post="${share}" aria-label="Disallow sharing: ${grantee.label()}">Disallow sharing</button>
              @endif
              @if(!inherited)
                <button class="button" type="button" hx-get="${Url.of("/access/remove", "place", folder.path(), "who", grantee.id())}" aria-label="Remove ${grantee.label()}">Remove</button>
              @endif
            </td>
          </tr>
        @endfor
      </tbody>
    </table>
  </div>
</section>
