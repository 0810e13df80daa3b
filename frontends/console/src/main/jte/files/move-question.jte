<%-- What a person must know or decide before a move. --%>
@import dev.millrace.client.operation.MoveOperations.Outcome
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.files.MoveForm.Question view
!{var plan = view.plan();}
@template.frame.dialog(title = view.verb() + " " + request.formats().count(plan.files(), "file") + "?", action = view.action(), submit = view.verb(), content = @`
  @template.files.selected(view.selection())
  @template.files.previewFields(view.fields(), view.outdated())
  @if(plan.conflictCount() > 0)
    @template.files.moveItems(request = request, title = "Names that are taken", count = plan.conflictCount(), texts = plan.conflicts().stream().map(it -> request.formats().name(it.toString())).toList())
    <div class="choices" role="radiogroup" aria-label="Files whose names are taken">
      <label class="choice"><input type="radio" name="conflicts" value="skip" checked><span>Skip these files<small>They stay at their old names.</small></span></label>
      @if(!view.fields().containsKey("numbered"))
        <label class="choice"><input type="radio" name="conflicts" value="both"><span>Keep both<small>A selected file or folder whose name is taken gets a number.</small></span></label>
      @endif
      <label class="choice"><input type="radio" name="conflicts" value="replace"><span>Replace the files there<small>In a bucket without versions, that can’t be undone.</small></span></label>
    </div>
  @endif
  @template.files.moveItems(request = request, title = "Changes of access", texts = view.texts(Outcome.GAINS, Outcome.LOSES))
  @template.files.moveItems(request = request, title = "What can’t follow", texts = view.texts(Outcome.STAYS))
  @template.files.moveItems(request = request, title = "What changes at the new place", texts = view.texts(Outcome.DIFFERS))
  @template.files.moveItems(request = request, title = "What follows", texts = view.texts(Outcome.FOLLOWS))
  @if(!view.rights().isEmpty())
    @template.files.moveItems(request = request, title = "Rights", texts = view.rights())
    <div class="choices" role="radiogroup" aria-label="Rights">
      <label class="choice"><input type="radio" name="rights" value="follow" checked><span>Take them along<small>They apply to these files at the new name.</small></span></label>
      <label class="choice"><input type="radio" name="rights" value="stay"><span>Leave them behind<small>They apply to what gets the old name next.</small></span></label>
    </div>
  @endif
`)
