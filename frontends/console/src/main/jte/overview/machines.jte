<%-- Rows of three machines, with the race between each two. The first race has the traffic. --%>
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.overview.OverviewPage.View view
!{var machines = view.store().machines();}
<section id="machines" aria-labelledby="machines-title">
  <div class="section-head">
    <h2 id="machines-title">Machines</h2>
    <p>Each wheel shows the machine’s load</p>
    <a href="/machines">Manage machines</a>
  </div>
  <div class="map">
    @for(int first = 0; first < machines.size(); first += 3)
      <ul class="bank">
        @for(var machine : machines.subList(first, Math.min(first + 3, machines.size())))
          @template.overview.machine(request = request, view = view, machine = machine)
        @endfor
      </ul>
      @if(first % 6 == 0)
        <div class="race">
          <svg viewBox="0 0 720 44" preserveAspectRatio="none" aria-hidden="true"><path d="M-60 13q45 -5 90 0t90 0t90 0t90 0t90 0t90 0t90 0t90 0t90 0" stroke-dasharray="150 32 229 18 184 33"></path><path d="M-60 22q45 -5 90 0t90 0t90 0t90 0t90 0t90 0t90 0t90 0t90 0" stroke-dasharray="211 34 238 16 93 40"></path><path d="M-60 31q45 -5 90 0t90 0t90 0t90 0t90 0t90 0t90 0t90 0t90 0" stroke-dasharray="210 22 231 21 139 36"></path></svg>
          @if(first == 0 && view.jobs().isPresent())
            <p><b class="num">${request.formats().size(view.readBytesPerSecond())}/s</b> read by jobs</p>
          @endif
          @if(first == 0 && view.store().growthBytesPerSecond().isPresent())
            <p><b class="num">${request.formats().size(view.store().growthBytesPerSecond().get())}/s</b> written</p>
          @endif
        </div>
      @endif
    @endfor
  </div>
</section>
