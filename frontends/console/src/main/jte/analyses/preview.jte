<%-- How the columns of one table are read. A person can give each another meaning. --%>
@import dev.millrace.console.analyses.Figures
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.analyses.AnalysisPlan plan
@param dev.millrace.console.analyses.AnalysisPlan.Item item
@param boolean open
!{var preview = item.preview().orElseThrow();}
!{var name = request.formats().name(item.file());}
<details class="card reading" open="${open}">
  <summary class="card__head">
    <h2>${name} @template.frame.icon("down")</h2>
    <span class="muted small">${preview.times().isEmpty() ? "Timestamps not identified yet" : "First timestamps: " + String.join(", ", preview.times())}</span>
  </summary>
  <div class="scroll" tabindex="0" role="group" aria-label="Columns of ${name}">
    <table class="table table--dense">
      <thead><tr><th scope="col">Column</th><th scope="col">Read as</th><th scope="col">First values</th><th scope="col">Unit</th><th scope="col">Valid range</th><th scope="col">Limits</th></tr></thead>
      <tbody>
        @for(var entry : preview.entries())
          !{var meanings = plan.meanings(entry.name());}
          !{var chosen = request.form().all(item.field()).stream().filter(meanings::containsKey).findFirst().orElse("");}
          <tr>
            <th scope="row">${entry.name()}</th>
            <td>
              <select class="input" name="${item.field()}" aria-label="Meaning of ${entry.name()}">
                <option value="">${chosen.isEmpty() ? entry.meaning() : "Detect automatically"}</option>
                @for(var meaning : meanings.entrySet())
                  <option value="${meaning.getKey()}" selected="${chosen.equals(meaning.getKey())}">${meaning.getValue()}</option>
                @endfor
              </select>
            </td>
            <td>${String.join(" · ", entry.cells())}</td>
            <td>${entry.rules().flatMap(rules -> rules.unit()).orElse("")}</td>
            <td>${entry.rules().map(rules -> Figures.range(rules.min(), rules.max())).orElse("")}</td>
            <td>${entry.rules().map(rules -> Figures.range(rules.low(), rules.high())).orElse("")}</td>
          </tr>
        @endfor
      </tbody>
    </table>
  </div>
  @if(preview.moreEntries() > 0 || !preview.warnings().isEmpty())
    <ul class="card--padded small muted">
      @if(preview.moreEntries() > 0)<li>The file has ${request.formats().count(preview.moreEntries(), "more column")}.</li>@endif
      @for(var warning : preview.warnings())<li>Note: ${dev.millrace.console.frame.MessageSentences.withoutCommands(warning)}.</li>@endfor
    </ul>
  @endif
</details>
