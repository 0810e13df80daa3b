<%-- One question, with an answer for all its files, and answers for single ones. --%>
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.analyses.FormatQuestionField question
@param int number
!{var formats = request.formats();}
!{var form = request.form();}
<div class="card doubt">
  <span class="doubt__number" aria-hidden="true"><span>${number}</span>@template.frame.icon("check")</span>
  <div class="stack">
    <fieldset>
      <legend>${question.title()}</legend>
      <p>In ${formats.name(question.files().getFirst())}, ${question.formatQuestion().question()}.${question.files().size() > 1 ? " This also applies to " + formats.count(question.files().size() - 1, "other file") + "." : ""}</p>
      <div class="choices">
        @for(var choice : question.formatQuestion().choices())
          <label class="choice"><input type="radio" name="${question.field()}" value="${choice.value()}" checked="${form.text(question.field()).equals(choice.value())}"><span>${choice.value()}<small>${choice.meaning()}</small></span></label>
        @endfor
      </div>
    </fieldset>
    @if(question.otherLabel().isPresent())
      @template.frame.field(label = question.otherLabel().get(), name = question.otherField(), value = form.text(question.otherField()), required = false)
    @endif
    @if(!question.singleFiles().isEmpty())
      <details open="${question.hasSingleAnswers()}">
        <summary class="row small">Answer for individual files @template.frame.icon("down")</summary>
        <div class="choices">
          @for(var file : question.singleFiles())
            !{var field = question.field(file);}
            <div class="field">
              <label for="${field}">${formats.name(file)}</label>
              @if(question.otherLabel().isPresent())
                <input class="input" id="${field}" name="${field}" value="${form.text(field)}" placeholder="As above">
              @else
                <select class="input" id="${field}" name="${field}">
                  <option value="">As above</option>
                  @for(var choice : question.formatQuestion().choices())
                    <option value="${choice.value()}" selected="${form.text(field).equals(choice.value())}">${choice.value()}</option>
                  @endfor
                </select>
              @endif
            </div>
          @endfor
        </div>
      </details>
    @endif
  </div>
</div>
