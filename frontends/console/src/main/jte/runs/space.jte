@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.runs.RunActions.Preview view
!{var formats = request.formats();}
!{var plan = view.plan();}
!{var others = plan.otherRunsFiles();}
<div class="row" id="space-used">
  <p>
    @if(plan.files() > 0)
      This run’s intermediate files take <b>${formats.size(plan.sizeBytes())}</b>. They are only needed to resume it.
    @else
      This run has no intermediate files that can be deleted.
    @endif
    @if(others.files() > 0)Those of other runs in this folder take ${formats.size(others.sizeBytes())}.@endif
  </p>
  @if(plan.files() + others.files() > 0 && plan.refusal().isPresent())
    <p class="small muted job-text">They can’t be deleted now, because ${formats.text(plan.refusal().get())}.</p>
  @elseif(plan.files() + others.files() > 0)
    <button class="button push" type="button" hx-get="${view.url(plan.files() == 0)}">@template.frame.icon("delete")Free up space</button>
  @endif
</div>
