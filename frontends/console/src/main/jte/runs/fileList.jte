@import dev.millrace.client.access.Right
@import dev.millrace.console.files.FileType
@import dev.millrace.console.files.Folder
@import dev.millrace.console.frame.Url
@import dev.millrace.model.KeyPaths
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.runs.RunResults view
@param java.util.List<dev.millrace.client.operation.WorkflowOperations.Result> files
!{var formats = request.formats();}
<ul class="run-files">
  @for(var file : files)
    !{var name = formats.name(view.folder().relative(file.key().value()));}
    <li>
      <div class="row">
        <a class="file" href="${view.openUrl(file)}">@template.frame.icon(FileType.of(file.key()).icon())<span><span class="run-files__folder muted">${KeyPaths.parent(name)}</span>${KeyPaths.name(name)}</span></a>
        @if(file.report() && !file.link())<span class="badge badge--live">Report</span>@endif
        @if(file.earlier())<span class="badge">From an earlier run</span>@endif
        @if(file.replaced())<span class="badge">Replaced since</span>@endif
        @template.files.linkBadge(file.link())
      </div>
      @if(!file.link())
        <form class="row" method="post" data-toasts>
          <input type="hidden" name="file" value="${Url.encode(file.key().value())}">
          <span class="small muted num wide-only">${formats.size(file.sizeBytes())}</span>
          <a class="button button--quiet button--icon" href="${Folder.urlOf(view.ref(file), "/download")}" hx-boost="false" aria-label="Download ${name}" title="Download">@template.frame.icon("download")</a>
          @if(!file.replaced() && view.folder().allows(request.caller(), Right.SHARE))
            <button class="button button--quiet button--icon" type="button" hx-post="${Folder.containing(view.folder().bucket(), file.key().value()).url("/share-dialog")}" aria-label="Share ${name}" title="Share">@template.frame.icon("link")</button>
          @endif
        </form>
      @endif
    </li>
  @endfor
</ul>
