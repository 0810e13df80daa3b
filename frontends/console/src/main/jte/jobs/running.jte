@import dev.millrace.console.jobs.JobSummary
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.jobs.JobPages.State view
!{var formats = request.formats();}
<section class="card" id="running" aria-labelledby="running-title">
  <div class="card__head"><h2 id="running-title">Running tasks</h2></div>
  <div class="scroll" tabindex="0" role="group" aria-labelledby="running-title">
    <table class="table table--dense">
      <thead><tr><th scope="col">Task</th><th scope="col">Input</th><th class="num" scope="col">Elapsed</th><th class="num" scope="col">CPU</th><th class="num" scope="col">Memory</th><th scope="col">Machine</th></tr></thead>
      <tbody>
        @for(var task : view.running())
          <tr>
            <th scope="row"><a href="${view.summary().url()}?task=${task.task().toString()}" aria-label="Log of task ${task.task().toString()}">${task.task().toString()}</a></th>
            <td>${formats.name(task.input())}</td>
            <td class="num">${JobSummary.duration(task.elapsedMillis())}</td>
            <td class="num">${task.load().map(load -> load.cpuPercent() + "%").orElse("–")}</td>
            <td class="num">${task.memoryBytes().map(formats::size).orElse("–")}</td>
            <td>${view.names().apply(task.node())}</td>
          </tr>
        @endfor
      </tbody>
    </table>
  </div>
</section>
