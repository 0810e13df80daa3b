<%-- A table cell that compares what was used with what was requested. Zero means unknown. --%>
@param String label
@param long used
@param long requested
@param java.util.function.LongFunction<String> format
<td class="run-steps__usage" data-label="${label}">${used == 0 ? "–" : format.apply(used)}@if(requested > 0) <span class="muted">of ${format.apply(requested)}</span>@endif
  @if(used > 0 && requested > 0)<meter value="${(double) used / requested}" aria-label="${label} used"></meter>@endif
</td>
