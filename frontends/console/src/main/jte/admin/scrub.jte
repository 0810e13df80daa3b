@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.admin.BackgroundScrub.State view
!{var total = view.total();}
!{var failures = java.util.stream.Stream.concat(view.failure().stream(), view.results().stream().flatMap(node -> node.failure().stream())).toList();}
!{var good = failures.isEmpty() && total.damagedCount() == total.repairedCount();}
<div class="notice ${good ? "" : "notice--error"}" id="scrub">
  <span class="notice__mark">@template.frame.icon(view.running() ? "clock" : good ? "check" : "error")</span>
  <div class="notice__text">
    @if(view.running())
      <p>Verifying stored data. Started: ${request.formats().time(view.startedMillis())}.</p>
    @else
      <p>The last verification (${request.formats().time(view.startedMillis())}) read ${request.formats().size(total.bytes())} and found ${total.damaged().isEmpty() ? "no damage" : request.formats().count(total.damagedCount(), "damaged chunk") + ", of which it repaired " + total.repairedCount()}.</p>
      @for(var failure : failures)
        <p>Some data could not be verified: ${failure}</p>
      @endfor
      @if(!total.damaged().isEmpty())
        <details><summary>Damaged chunks</summary><pre>${String.join("\n", total.damaged().stream().limit(100).toList())}</pre></details>
      @endif
    @endif
  </div>
</div>
