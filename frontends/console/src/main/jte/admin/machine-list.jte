@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.admin.MachinePages.View view
<div class="page__body page__body--wide" id="machine-list" data-live="/live/machines" data-topics="store" data-poll>
  <div class="row">
    <p class="status-line">${view.status(request.formats())}@if(view.machines().size() == 1) <span>Add a machine to keep a second copy of each file.</span>@endif</p>
    @template.admin.range()
  </div>
  @if(view.scrub().isPresent())
    @template.admin.scrub(request = request, view = view.scrub().get())
  @endif
  @for(var machine : view.machines())
    @template.admin.machine(request = request, view = view, machine = machine)
  @endfor
  @if(!view.volunteers().isEmpty())
    <div class="columns">
      @for(var volunteer : view.volunteers())
        @template.admin.volunteer(request = request, volunteer = volunteer)
      @endfor
    </div>
  @endif
</div>
