@import dev.millrace.console.files.Folder
@import dev.millrace.model.ObjectRef
@param dev.millrace.console.frame.ConsoleRequest request
@param String title
@param dev.millrace.model.BucketName bucket
@param java.util.List<dev.millrace.client.operation.RuleOperations.RuleInput> files
@if(!files.isEmpty())
  <section class="card card--padded stack job-text" aria-label="${title}">
    <h2>${title}</h2>
    @for(var file : files)
      !{var failure = dev.millrace.console.frame.FailureText.of(file.reason(), file.errorInfo());}
      <p>
        <a href="${Folder.urlOf(ObjectRef.current(bucket, file.key()))}">${request.formats().name(file.key().value())}</a><br>${failure.advice().isEmpty() ? dev.millrace.console.frame.MessageSentences.withoutCommands(file.reason()) : failure.sentences()}
        @if(file.job().isPresent())
          (<a href="/jobs/${file.job().get().toString()}">view job</a>)
        @endif
      </p>
    @endfor
  </section>
@endif
