@import dev.millrace.console.files.Folder
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.files.FilePages.UndecodedComparison view
!{var file = view.one();}
!{var folder = Folder.containing(file.bucket(), file.key().value());}
@template.frame.layout(request = request, title = request.formats().name(folder.shownName(file.key())), above = folder.crumbs(request, true), content = @`
<div class="page__body">
  @template.files.encoding(problem = view.problem(), file = file.ref(), action = "/compare", with = view.other().id().toString())
</div>
`)
