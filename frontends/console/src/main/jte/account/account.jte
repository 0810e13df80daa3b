@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.account.AccountPages.View view
!{var caller = request.caller();}
@template.frame.layout(request = request, title = "My account", actions = @`
  <button class="button" type="button" hx-post="/sign-out">@template.frame.icon("power")Sign out</button>
`, content = @`
<div class="page__body">
  <p class="status-line">Signed in as ${view.user().fullName().map(it -> it + " (" + caller.name() + ")").orElse(caller.name())}. <span>${caller.administrator() ? "As an administrator, you have full access." : caller.mayRunCommands() ? "You can run programs and shell commands." : "You can run programs."}</span></p>
  <div class="split">
    <div class="stack stack--loose">
      @if(!caller.administrator() && !caller.grants().isEmpty())
        <section class="card" aria-labelledby="rights">
          <div class="card__head"><h2 id="rights">Your permissions</h2></div>
          <dl class="facts card--padded">
            @for(var grant : caller.grants())
              <dt>${request.formats().name(grant.place())}</dt>
              <dd>${String.join(", ", grant.rights().stream().map(right -> right.name().toLowerCase(java.util.Locale.ROOT)).toList())}</dd>
            @endfor
          </dl>
        </section>
      @endif
      @template.account.space(request = request, name = caller.name())
      <section class="card" aria-labelledby="sessions">
        <div class="card__head"><h2 id="sessions">Sessions</h2><p class="muted small">Where you are signed in</p></div>
        @template.account.credentials(request = request, credentials = view.sessions(), kind = "session")
      </section>
      <section class="card" aria-labelledby="tokens">
        <div class="card__head"><h2 id="tokens">Tokens</h2><button class="button push" type="button" hx-get="/account/new-token">@template.frame.icon("plus")New token</button></div>
        @if(view.tokens().isEmpty())
          <p class="card--padded muted">A token lets a script act with your permissions, without your password.</p>
        @else
          @template.account.credentials(request = request, credentials = view.tokens(), kind = "token")
        @endif
      </section>
      @template.account.accessKeys(request = request, s3 = view.s3())
    </div>
    <div class="stack stack--loose aside">
      @template.account.signingIn(user = view.user())
      @template.runners.notices(request = request, user = view.user())
    </div>
  </div>
</div>
`)
