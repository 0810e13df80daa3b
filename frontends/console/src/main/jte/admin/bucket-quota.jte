@import dev.millrace.base.ByteUnits
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.client.operation.QuotaOperations.BucketUsage view
!{var formats = request.formats();}
@template.frame.dialog(title = "Quota for " + view.bucket(), action = "/settings/quotas/" + view.bucket(), submit = "Save", content = @`
  <dl class="facts">
    <dt>${formats.count(view.currentFiles(), "file")}</dt><dd>${formats.size(view.currentBytes())}</dd>
    <dt>${formats.count(view.usedFiles() - view.currentFiles(), "old or deleted version")}</dt><dd>${formats.size(view.usedBytes() - view.currentBytes() - view.uploadBytes())}</dd>
    <dt>Unfinished uploads</dt><dd>${formats.size(view.uploadBytes())}</dd>
  </dl>
  <p>All of these count towards the quota. When it is reached, new uploads are rejected, but nothing is deleted.</p>
  @if(view.keptBytes().orElse(0L) > 0)
    <p>Failed jobs keep another ${formats.size(view.keptBytes().get())} of output for this bucket, until they are retried or their output is discarded.</p>
  @endif
  @template.frame.field(label = "Size limit", name = "size", value = view.limitBytes().map(ByteUnits::formatExactly).orElse(""), required = false, hint = "For example, 500 GiB. Leave empty for no limit.")
  @template.frame.field(label = "File limit", name = "files", value = view.limitFiles().map(Object::toString).orElse(""), required = false)
`)
