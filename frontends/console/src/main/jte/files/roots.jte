@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.files.FolderPages.Roots view
!{var administrator = request.caller().administrator();}
!{var usages = dev.millrace.console.admin.QuotaForms.buckets(request);}
@template.frame.layout(request = request, title = "Files", actions = @`
  @if(administrator)
    <button class="button button--primary" type="button" hx-get="/new-bucket">@template.frame.icon("plus")New bucket</button>
  @endif
`, content = @`
<div class="page__body">
  @if(view.folders().isEmpty())
    <div class="card empty">
      <h2>No buckets yet</h2>
      <p>${administrator ? "Files are stored in buckets. Choose New bucket to create one." : "Ask your administrator for a bucket."}</p>
    </div>
  @else
    <section aria-labelledby="buckets">
      <div class="section-head"><h2 id="buckets">Buckets</h2><p>Top-level folders, each with its own permissions</p></div>
      <ul class="roots">
        @for(var folder : view.folders())
          <li class="card card--padded"><a class="file file--folder" href="${folder.url()}">@template.frame.icon("folder")<span>${folder.bucket().value()}${folder.prefix().isEmpty() ? "" : "/" + request.formats().name(folder.prefix())}</span></a>@template.files.bucketUse(formats = request.formats(), usage = folder.prefix().isEmpty() ? usages.get(folder.bucket()) : null)</li>
        @endfor
      </ul>
    </section>
  @endif
  @if(!view.received().isEmpty())
    @template.share.received(request, view.received())
  @endif
</div>
`)
