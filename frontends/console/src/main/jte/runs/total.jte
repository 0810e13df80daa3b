<%-- One group of files in the preview of a cleanup. --%>
@param dev.millrace.console.frame.Formats formats
@param String label
@param dev.millrace.client.operation.WorkflowOperations.FileTotal total
@if(total.files() > 0)
  <details>
    <summary>${label}: ${formats.count(total.files(), "file")}, ${formats.size(total.sizeBytes())}</summary>
    <ul class="small muted job-text">
      @for(var path : total.examples())<li>${formats.name(path)}</li>@endfor
      @if(total.files() > total.examples().size())<li>…</li>@endif
    </ul>
  </details>
@endif
