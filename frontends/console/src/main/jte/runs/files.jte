<%-- All results of a run, a page at a time. --%>
@import dev.millrace.console.frame.Breadcrumb
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.runs.RunResults view
!{var formats = request.formats();}
!{var run = new Breadcrumb(formats.name(view.run().name()), dev.millrace.console.runs.RunPages.url(view.run().id()));}
@template.frame.layout(request = request, title = "Results", above = java.util.List.of(new Breadcrumb("Jobs", "/jobs"), run), content = @`
<div class="page__body">
  <p class="status-line">${formats.count(view.results().total(), "file")} <span>· ${formats.size(view.results().sizeBytes())}</span></p>
  <div class="card">
    @template.runs.fileList(request = request, view = view, files = view.page())
    @if(view.nextUrl().isPresent())
      <div class="card__foot row"><a class="button push" href="${view.nextUrl().get()}" rel="next">More results@template.frame.icon("right")</a></div>
    @endif
  </div>
</div>
`)
