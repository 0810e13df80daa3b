<%-- Links to the run and the job that created a file. --%>
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.WorkflowOperations.Origin origin
!{var job = origin.job().map(id -> "/jobs/" + id).orElse(null);}
@if(origin.run().isPresent())
  !{var run = origin.run().get();}
  <p class="job-text" id="origin">Created by @if(job != null)<a href="${job}">a step</a> of @endif the run <a href="${dev.millrace.console.runs.RunPages.url(run.id())}">${request.formats().name(run.name())}</a>.</p>
@elseif(job != null)
  <p id="origin">Created by <a href="${job}">a job</a>.</p>
@endif
