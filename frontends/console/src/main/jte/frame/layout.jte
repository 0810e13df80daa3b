<%-- A page for a person who is signed in. The content usually is a <div class="page__body">. --%>
@import dev.millrace.console.frame.Breadcrumb
@import dev.millrace.console.frame.Section
@import java.util.List
@param dev.millrace.console.frame.ConsoleRequest request
@param String title
@param gg.jte.Content content
@param List<Breadcrumb> above = java.util.List.of()
@param gg.jte.Content actions = null
@param String printed = null
@param String find = ""
@param String near = ""
!{var name = request.caller().name();}
!{var manage = Section.manage(request.caller());}
@template.frame.document(title = title, content = @`
<a class="skip" href="#main">Skip to content</a>
<div class="app" id="app" hx-boost="true" hx-history-elt>
  <header class="side">
    <a class="brand" href="/">@template.frame.logo()</a>
    <form class="search" role="search" aria-label="Files" action="/find">
      @template.frame.icon("search")<input class="input" id="find" type="search" name="find" value="${find}" placeholder="Search files" aria-label="Search files" aria-keyshortcuts="/"><kbd class="wide-only" aria-hidden="true">/</kbd>
      @if(!near.isEmpty())<input type="hidden" name="near" value="${near}">@endif
    </form>
    <nav class="nav" aria-label="Main">
      <ul>
        @for(var section : Section.daily())
          @template.frame.section(request = request, section = section)
        @endfor
        @if(!manage.isEmpty())
          <li class="nav__more"><button class="nav__item" type="button" popovertarget="nav-rest">@template.frame.icon("more")More</button></li>
        @endif
      </ul>
      @if(!manage.isEmpty())
        <div class="nav__rest" id="nav-rest" popover>
          <p class="nav__label" id="nav-manage">Manage</p>
          <ul aria-labelledby="nav-manage">
            @for(var section : manage)
              @template.frame.section(request = request, section = section)
            @endfor
          </ul>
        </div>
      @endif
    </nav>
    <a class="account" href="/account"><span class="avatar" aria-hidden="true">${name.substring(0, Math.min(2, name.length()))}</span><span>${name}<small>My account</small></span></a>
  </header>
  <main class="page" id="main" tabindex="-1">
    <div class="print-head"><p><b>${printed == null ? title : printed}</b><span>Printed on ${request.formats().fullTime(request.clock().currentMillis())}</span></p></div>
    <header class="page-header">
      <nav class="crumbs" aria-label="Breadcrumb">
        <ol>
          @for(var crumb : above)
            <li><a href="${crumb.url()}">${crumb.label()}</a></li>
          @endfor
          <li aria-current="page"><h1>${title}</h1></li>
        </ol>
      </nav>
      <p class="row page-header__note" id="uploaded" hidden><span class="badge badge--ok"></span><button class="button button--quiet button--icon" type="button" data-upload="stop" aria-label="Close">@template.frame.icon("close")</button></p>
      @if(actions != null)
        <div class="row">${actions}</div>
      @endif
    </header>
    ${content}
  </main>
</div>
<dialog class="dialog" id="dialog" aria-labelledby="dialog-title" hx-boost="true"></dialog>
<dialog class="dialog" id="session" aria-labelledby="session-title">
  <form hx-post="/sign-in/again">
    <div class="dialog__body">
      <h2 id="session-title">Session expired</h2>
      <p>Sign in again to continue. You won’t lose anything that you have entered.</p>
      <div class="field"><label for="session-name">Username</label><input class="input" id="session-name" name="name" value="${name}" autocomplete="username" readonly></div>
      <div class="field"><label for="session-password">Password</label><input class="input" id="session-password" name="password" type="password" autocomplete="current-password" required autofocus></div>
      <div class="stack" data-step></div>
      <div hx-get="/sign-in/openid-link" hx-trigger="intersect once" hx-swap="outerHTML"></div>
    </div>
    <div class="dialog__actions">
      <a class="button button--quiet" href="/sign-in">Use another account</a>
      <button class="button button--primary" type="submit">Sign in</button>
    </div>
  </form>
</dialog>
<aside class="overlay" aria-label="Messages and uploads" hx-boost="true">
  <div class="toasts" id="toasts" role="status"></div>
  <template id="problem-toast">@template.frame.toast(text = "")</template>
  @template.files.tray()
</aside>
`)
