<%-- How much a bucket holds. Without a usage it shows nothing. --%>
@param dev.millrace.console.frame.Formats formats
@param dev.millrace.client.operation.QuotaOperations.BucketUsage usage
@if(usage != null)
  <span class="use">
    <span>${formats.count(usage.currentFiles(), "file")}, ${formats.size(usage.currentBytes())}</span>
    @if(usage.limitBytes().isPresent() || usage.limitFiles().isPresent())
      <meter value="${usage.usedShare()}" high="0.899" aria-label="Quota used"></meter>
    @endif
    @if(usage.limitBytes().isPresent())
      <span>${formats.size(usage.usedBytes())} of ${formats.size(usage.limitBytes().get())} used</span>
    @endif
    @if(usage.limitFiles().isPresent())
      <span>${formats.number(usage.usedFiles())} of ${formats.count(usage.limitFiles().get(), "file")} used</span>
    @endif
  </span>
@endif
