@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.admin.MachinePages.View view
!{var formats = request.formats();}
!{var off = view.machines().stream().filter(machine -> machine.lost()).count();}
@template.frame.layout(request = request, title = "Machines", actions = @`
  <button class="button" type="button" hx-post="/machines/scrub">@template.frame.icon("check")Check all stored bytes</button>
  <a class="button" href="/machines/volunteers">@template.frame.icon("people")Invite a volunteer</a>
  <button class="button button--primary" type="button" hx-post="/machines/add">@template.frame.icon("plus")Add a machine</button>
`, content = @`
<div class="page__body">
  <p class="status-line">Millrace has ${formats.count(view.machines().size(), "machine")}. <span>${off > 0 ? off + (off == 1 ? " is off." : " are off.") : view.machines().size() == 1 ? "A second one would keep a second copy of each file." : "None is off."}</span></p>
  @if(view.scrub().isPresent())
    @template.admin.scrub(request = request, view = view.scrub().get())
  @endif
  <div class="columns">
    @for(var machine : view.machines())
      <section class="card card--padded stack" aria-label="${machine.name()} ${machine.id().brief()}">
        <div class="row"><h2>${machine.name()}</h2><span class="badge push ${machine.lost() ? "badge--bad" : machine.state().equals("open") ? "badge--ok" : "badge--warn"}">${machine.stateText()}</span></div>
        <dl class="facts">
          <dt>Node</dt><dd>${machine.id().brief()}</dd>
          <dt>Address</dt><dd>${machine.address()}</dd>
          <dt>Roles</dt><dd>${String.join(", ", machine.roles())}</dd>
          <dt>Runs at once</dt><dd>${formats.count(machine.slots(), "piece")}</dd>
          @if(machine.roles().contains("worker"))
            <dt>Sandbox level</dt><dd>${machine.sandbox().map(level -> level.label()).orElse("not available")}</dd>
          @endif
          <dt>Stores</dt><dd>${formats.size(machine.storedBytes())}${machine.damagedChunks() > 0 ? ", with " + formats.count(machine.damagedChunks(), "damaged chunk") : ""}</dd>
        </dl>
        @for(var disk : machine.disks())
          <div class="machine__space">
            <p><span><b>${formats.size(disk.freeBytes())}</b> free${disk.writable() ? "" : ", takes no files"}</span><span>of ${formats.size(disk.capacityBytes())}</span></p>
            <meter aria-label="Space used at ${disk.path()}" title="${disk.path()}" max="100" high="85" optimum="0" value="${100 - 100 * disk.freeBytes() / Math.max(1, disk.capacityBytes())}"></meter>
          </div>
        @endfor
        @if(view.cluster())
          <div class="row">
            @if(machine.canDrain())
              <button class="button" type="button" hx-get="${machine.url()}/drain">Drain</button>
            @endif
            <button class="button" type="button" hx-get="${machine.url()}/remove">Remove</button>
          </div>
        @endif
      </section>
    @endfor
    @for(var volunteer : view.volunteers())
      @template.admin.volunteer(request = request, volunteer = volunteer)
    @endfor
  </div>
</div>
`)
