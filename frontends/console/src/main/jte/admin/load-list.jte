@import dev.millrace.console.admin.LoadView
@param dev.millrace.console.frame.ConsoleRequest request
@param LoadView view
<div class="page__body page__body--wide" id="machine-list" data-live="/live/machines" data-topics="store" data-poll>
  <div class="row">
    <p class="status-line">${view.status(request.formats())} <span>The figures include everyone’s jobs.</span></p>
    @template.admin.range()
  </div>
  @for(var machine : view.machines())
    !{var it = machine.resources();}
    <section class="card card--padded stack" id="machine-${it.node()}" aria-label="${it.machine()}">
      <div class="row">
        <h2>${it.machine()}</h2>
        <span class="badge ${it.error().isEmpty() ? "badge--ok" : "badge--warn"}">${it.error().isEmpty() ? "Online" : "Not responding"}</span>
        @if(it.error().isEmpty())
          <button class="button button--quiet push" id="table-${it.node()}" type="button" hx-get="/machines/${it.node()}/history">View as table</button>
        @endif
      </div>
      <div class="resources">
        @template.admin.resources(formats = request.formats(), node = it.node(), name = it.machine(), current = it.current())
        <div class="resource resource--space">
          <h3>Task slots</h3>
          @if(machine.slots().isEmpty() || it.error().isPresent())
            <p>No data</p>
          @elseif(machine.slots().get() == 0)
            <p>This machine doesn’t run jobs</p>
          @else
            <div class="machine__space">
              <p><span><b>${LoadView.busySlots(machine)} of ${machine.slots().get()}</b> busy</span></p>
              <meter aria-label="Busy task slots of ${it.machine()}" max="${machine.slots().get()}" value="${LoadView.busySlots(machine)}"></meter>
            </div>
          @endif
        </div>
      </div>
    </section>
  @endfor
</div>
