@param dev.millrace.client.operation.FileOperations.Copies copies
!{var lacks = copies.copies() < copies.wanted();}
!{var unreadable = copies.copies() < copies.needed();}
!{var shards = copies.needed() > 1;}
<section aria-labelledby="copies">
  <h3 id="copies">${shards ? "Shards" : "Copies"} <span class="badge ${unreadable ? "badge--bad" : lacks ? "badge--warn" : "badge--live"}">${copies.copies()} of ${copies.wanted()}</span></h3>
  @if(copies.holders().isEmpty() && !lacks)
    <p class="muted">Stored on this machine only. Add a second machine to keep another copy.</p>
  @else
    <ul class="copies">
      @for(var holder : copies.holders())
        <li class="${holder.on() ? null : "is-pending"}">${holder.machine()} <span class="state ${holder.on() ? "" : "state--off"}">${holder.on() ? "Online" : "Offline"}</span></li>
      @endfor
    </ul>
  @endif
  @if(shards)
    <p class="muted">The file can be read from any ${copies.needed()} of its shards.</p>
  @endif
  @if(unreadable)
    <p class="is-warn">${shards ? "Too few shards are online." : "No online machine has a complete copy."} Contact your administrator.</p>
  @elseif(lacks)
    <p class="muted">The file is still readable. Millrace will create the missing ${shards ? "shards" : "copies"} when enough machines are online.</p>
  @endif
</section>
