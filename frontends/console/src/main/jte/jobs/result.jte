@import dev.millrace.client.access.Right
@import dev.millrace.console.files.Folder
@import dev.millrace.console.frame.Url
@import dev.millrace.model.BucketName
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.jobs.JobSummary summary
@param java.util.Optional<dev.millrace.console.jobs.JobResult> result
!{var formats = request.formats();}
<section class="card card--padded stack" id="result" aria-labelledby="result-title">
  <h2 id="result-title">Result</h2>
  @if(summary.job().files().isPresent())
    !{var files = summary.job().files().get();}
    !{var folder = new Folder(summary.job().spec().outputBucket(), summary.job().spec().outputKey().value());}
    <p>${formats.count(files.count(), "file")}, ${formats.size(files.sizeBytes())}.</p>
    <div class="row">
      <a class="button button--primary" href="${folder.url()}">@template.frame.icon("folder")Open folder</a>
      <a class="button" href="${folder.url("/zip")}" hx-boost="false">@template.frame.icon("download")Download as ZIP</a>
    </div>
  @elseif(result.isPresent())
    !{var file = result.get().file();}
    !{var folder = Folder.containing(file.bucket(), file.key().value());}
    !{var unsaved = file.bucket().equals(BucketName.RESULTS);}
    !{var current = result.get().current();}
    <div class="job-text">
      <p><b>${formats.name(result.get().name())}</b> <span class="muted">${formats.size(file.sizeBytes())}</span></p>
      @if(current)
        @template.files.kept(request = request, file = file, kept = result.get().kept())
      @else
        <p class="kept">This file was deleted, moved or replaced. It is still available as an earlier version.</p>
      @endif
    </div>
    @template.files.preview(file = file, preview = result.get().preview(), small = true)
    @if(result.get().preview().isText() && !result.get().preview().whole())
      <p class="small muted">Only the beginning is shown.</p>
    @endif
    <form class="row" method="post" data-toasts>
      <a class="button button--primary" href="${summary.url()}/result" hx-boost="false">@template.frame.icon("download")Download result</a>
      <input type="hidden" name="file" value="${Url.encode(file.key().value())}">
      @if(unsaved || (current && folder.allows(request.caller(), Right.SHARE)))
        <button class="button" formaction="${folder.url("/share-dialog")}">@template.frame.icon("link")Share</button>
      @endif
      @if(unsaved)
        <button class="button" type="button" hx-get="${summary.url()}/save">@template.frame.icon("folder")Save to Files</button>
        <button class="button" type="button" hx-get="${summary.url()}/delete">@template.frame.icon("delete")Delete</button>
      @else
        <a class="button" href="${Folder.urlOf(file.ref())}">@template.frame.icon("folder")Show in Files</a>
        @if(current && folder.allows(request.caller(), Right.DELETE))
          <button class="button" formaction="${folder.url("/delete")}">@template.frame.icon("delete")Delete</button>
        @endif
      @endif
    </form>
  @else
    <p>The result is unavailable. It has expired or was deleted, or you don’t have permission to read it. Run the job again to get a new one.</p>
  @endif
</section>
