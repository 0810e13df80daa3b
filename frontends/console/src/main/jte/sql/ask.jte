@param dev.millrace.model.ObjectRef file
!{var url = dev.millrace.console.sql.SqlPages.urlFor(file);}
@if(url.isPresent())
  <a class="button" href="${url.get()}">@template.frame.icon("table")Query</a>
@endif
