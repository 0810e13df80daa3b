@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.admin.MachinePages.View view
@template.frame.layout(request = request, title = "Machines", actions = @`
  @template.live.state()
  <button class="button" type="button" hx-post="/machines/scrub">@template.frame.icon("check")Verify integrity</button>
  <a class="button" href="/machines/volunteers">@template.frame.icon("people")Invite volunteer</a>
  <button class="button button--primary" type="button" hx-post="/machines/add">@template.frame.icon("plus")Add machine</button>
`, content = @`
@template.admin.machine-list(request = request, view = view)
`)
