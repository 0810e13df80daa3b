@import dev.millrace.console.frame.Breadcrumb
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.admin.VolunteerPages.View view
@template.frame.layout(request = request, title = "Invite a volunteer", above = java.util.List.of(new Breadcrumb("Machines", "/machines")), content = @`
<div class="page__body">
  <p class="status-line">A volunteer lends the spare time of a PC. <span>Its owner sets the limits, and Millrace checks the results.</span></p>
  <form class="card card--padded stack" method="post" action="/machines/volunteers">
    @template.frame.field(label = "Name of the PC", name = "name", hint = "Up to 40 small letters, digits, hyphens and dots.")
    <div class="row"><button class="button button--primary" type="submit">@template.frame.icon("plus")Make the invitation</button></div>
  </form>
  <section class="card card--padded stack" aria-labelledby="buckets-title">
    <h2 id="buckets-title">What volunteers may see</h2>
    <p>A job uses volunteers only when it asks for them, and only for the buckets that allow it. A volunteer can read the pieces that it gets, and the names of their files.</p>
    @if(view.buckets().isEmpty())
      <p class="muted">There is no bucket yet.</p>
    @endif
    @for(var entry : view.buckets())
      !{var name = entry.bucket().value();}
      <div class="row">
        <b>${name}</b>
        <span class="badge ${entry.allowed() ? "badge--warn" : ""}">${entry.allowed() ? "May go to volunteers" : "Stays here"}</span>
        @if(entry.allowed())
          <button class="button push" type="button" aria-label="Deny for ${name}" hx-post="/machines/volunteers/buckets/${name}/deny">Deny</button>
        @else
          <button class="button push" type="button" aria-label="Allow for ${name}" hx-get="/machines/volunteers/buckets/${name}/allow">Allow</button>
        @endif
      </div>
    @endfor
  </section>
</div>
`)
