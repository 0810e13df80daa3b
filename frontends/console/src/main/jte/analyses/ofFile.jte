<%-- The part of a file's panel that leads to its analysis. --%>
@import dev.millrace.console.analyses.CohortRow
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.model.ObjectRef file
!{var line = CohortRow.ofFile(request, file).orElse(null);}
@if(line != null)
  <section aria-labelledby="analysis">
    <h3 id="analysis">Analysis @template.analyses.badge(line.badge())</h3>
    <p class="job-text">${line.personName().isEmpty() ? "" : request.formats().name(line.personName()) + ": "}${line.finding()} ${line.scope(request.formats())}</p>
    @if(line.recording().summary().isPresent())
      <p><a class="button" href="${line.url()}">@template.frame.icon("signal")Open report</a></p>
    @endif
  </section>
@endif
