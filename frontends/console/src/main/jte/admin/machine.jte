@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.admin.MachinePages.View view
@param dev.millrace.console.admin.Machine machine
!{var formats = request.formats();}
!{var id = machine.id().toString();}
!{var current = view.resourcesOf(machine).flatMap(it -> it.current());}
!{var error = view.resourcesOf(machine).flatMap(it -> it.error());}
<section class="card card--padded stack" id="machine-${id}" aria-label="${machine.name()} ${machine.id().brief()}">
  <div class="row">
    <h2 class="job-text">${machine.name()}</h2>
    <span class="badge ${machine.lost() ? "badge--bad" : machine.state().equals("open") ? "badge--ok" : "badge--warn"}">${machine.stateText()}</span>
    <div class="row push">
      @if(error.isEmpty())
        <button class="button button--quiet" id="table-${id}" type="button" hx-get="${machine.url()}/history">View as table</button>
      @endif
      @if(view.cluster() && machine.canDrain())
        <button class="button" id="drain-${id}" type="button" hx-get="${machine.url()}/drain">Drain</button>
      @endif
      @if(view.cluster())
        <button class="button" id="remove-${id}" type="button" hx-get="${machine.url()}/remove">Remove</button>
      @endif
    </div>
  </div>
  @if(error.isPresent())
    <p class="small muted">No current data: ${error.get()}.</p>
  @endif
  <div class="resources">
    @template.admin.resources(formats = formats, node = id, name = machine.name(), current = current)
    <div class="resource resource--space">
      <h3>Disk space</h3>
      @for(var disk : machine.disks())
        <div class="machine__space">
          <p><span><b>${formats.size(disk.freeBytes())}</b> free<br>of ${formats.size(disk.capacityBytes())}${disk.writable() ? "" : ", not accepting files"}</span></p>
          <meter aria-label="Space used at ${disk.path()}" title="${disk.path()}" max="100" high="85" optimum="0" value="${100 - 100 * disk.freeBytes() / Math.max(1, disk.capacityBytes())}"></meter>
        </div>
      @endfor
      <div class="muted">${formats.size(machine.storedBytes())} stored${machine.damagedChunks() > 0 ? ", " + formats.count(machine.damagedChunks(), "damaged chunk") : ""}</div>
    </div>
  </div>
  <dl class="resources__facts">
    <div><dt>Node</dt><dd>${machine.id().brief()}</dd></div>
    <div><dt>Address</dt><dd>${machine.address()}</dd></div>
    <div><dt>Roles</dt><dd>${String.join(", ", machine.roles())}</dd></div>
    @if(machine.roles().contains("worker"))
      <div><dt>Task slots</dt><dd>${machine.slots()}</dd></div>
      <div><dt>Sandbox level</dt><dd>${machine.sandbox().map(level -> level.label()).orElse("not available")}</dd></div>
    @endif
  </dl>
</section>
