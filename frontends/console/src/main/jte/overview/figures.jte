@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.live.StoreState store
!{var formats = request.formats();}
!{var on = store.machines().stream().filter(machine -> !machine.lost()).toList();}
!{var copies = store.cluster().map(cluster -> cluster.redundancy()).filter(it -> !it.counting());}
<section id="figures" aria-labelledby="figures-title">
  <h2 class="sr-only" id="figures-title">Storage statistics</h2>
  <dl class="card figures figures--wordy">
    @if(copies.isPresent())
      !{var versions = copies.get().versions();}
      !{var whole = Math.max(0, versions - copies.get().belowTarget() - copies.get().lost());}
      <div>
        <dt>Fully replicated versions</dt>
        <dd class="figure">${formats.number(whole)} <small>of ${formats.number(versions)}</small></dd>
        <dd>Includes old versions, results and logs</dd>
      </div>
      <div>
        <dt>Waiting to be copied</dt>
        <dd class="figure">${formats.size(copies.get().repairing().bytes())}</dd>
        <dd>For repairs and machines being drained</dd>
      </div>
    @endif
    <div>
      <dt>Storage used</dt>
      <dd class="figure">${formats.size(on.stream().mapToLong(machine -> machine.storedBytes()).sum())}</dd>
      <dd>All copies on online machines, excluding very small files</dd>
    </div>
    <div>
      <dt>Damaged chunks</dt>
      <dd class="figure">${formats.number(on.stream().mapToLong(machine -> machine.damagedChunks()).sum())}</dd>
      <dd>Detected but not yet repaired</dd>
    </div>
  </dl>
</section>
