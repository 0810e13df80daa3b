@import dev.millrace.console.frame.Assets
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.overview.OverviewPage.View view
@param dev.millrace.console.admin.Machine machine
!{var formats = request.formats();}
!{var name = view.store().name(machine.id());}
!{var space = dev.millrace.console.overview.DiskSpace.of(machine);}
!{var busy = machine.lost() ? 0 : Math.min(machine.slots(), view.running(machine.id()));}
<li class="machine ${machine.lost() ? "machine--off" : ""}" id="machine-${machine.id().toString()}">
  <h3 class="job-text"><a href="/machines">${name}</a></h3>
  <p class="state ${machine.lost() ? "state--off" : machine.state().equals("open") ? "" : "state--warn"}">${machine.stateText()}</p>
  <p class="machine__load">${machine.lost() ? "Not responding" : machine.slots() == 0 ? "Doesn’t run jobs" : view.jobs().isEmpty() ? formats.count(machine.slots(), "task slot") : busy + " of " + formats.count(machine.slots(), "task slot") + " busy"}</p>
  <svg class="wheel" viewBox="0 0 52 52" aria-hidden="true"><circle class="wheel__water" cx="26" cy="26" r="21.5" pathLength="100" stroke-dasharray="${100 * busy / Math.max(1, machine.slots())} 100" transform="rotate(-88 26 26)"></circle><use href="${Assets.url("icons.svg")}#i-wheel"></use></svg>
  @if(view.store().machines().size() > 1)
    <ul class="machine__roles" aria-label="Roles">@for(var role : machine.roles())<li>${role}</li>@endfor</ul>
  @endif
  @if(space.capacityBytes() > 0)
    <div class="machine__space">
      <p><span><b>${formats.size(space.freeBytes())}</b> free</span><span>of ${formats.size(space.capacityBytes())}</span></p>
      <meter class="${machine.lost() ? "is-idle" : null}" aria-label="Space used on ${name}" max="100" high="85" optimum="0" value="${space.usedPercent()}"></meter>
    </div>
  @endif
</li>
