@import dev.millrace.console.frame.Breadcrumb
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.connect.ConnectPages.Setup view
@template.frame.layout(request = request, title = view.title(), above = java.util.List.of(new Breadcrumb("Connect", "/connect")), content = @`
<div class="page__body">
  <p class="status-line">Your ${view.credential()} is ready. <span>Follow these steps now, because it won’t be shown again.</span></p>
  <div class="stack job-form">
    @if(view.localOnly())
      @template.connect.localOnly()
    @endif
    !{var number = 0;}
    @for(var step : view.steps())
      <section class="card card--padded stack" aria-labelledby="step-${step.id()}">
        <div class="row">
          <h2 id="step-${step.id()}">${++number}. ${step.title()}</h2>
          @if(!step.snippet().isEmpty())
            <button class="button push" type="button" data-copy="snippet-${step.id()}" aria-describedby="step-${step.id()}">Copy</button>
          @endif
        </div>
        <p>${step.text()}</p>
        @if(!step.snippet().isEmpty())
          <pre class="job-log snippet" id="snippet-${step.id()}">${step.snippet()}</pre>
        @endif
      </section>
    @endfor
    <p class="muted">Anyone who has this ${view.credential()} can use your account, and your shell may keep it in its history. You can revoke “${view.label()}” under <a href="/account">My account</a>.</p>
  </div>
</div>
`)
