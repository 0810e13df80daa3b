<%-- The current values of one machine, and the places where machines.js draws their history. --%>
@import dev.millrace.console.admin.ResourcePanel
@param dev.millrace.console.frame.Formats formats
@param String node
@param String name
@param java.util.Optional<dev.millrace.model.cluster.ResourceSample> current
@for(var panel : ResourcePanel.values())
  <div class="resource">
    <h3>${panel.title()}</h3>
    <p class="num">@for(var value : current.map(it -> panel.describe(it, formats)).orElse(java.util.List.of("No data")))<span>${value}</span> @endfor</p>
    <div class="resource__chart" data-resource="${panel.name()}" data-node="${node}" data-keep role="img" aria-label="${panel.title()} history of ${name}"></div>
  </div>
@endfor
