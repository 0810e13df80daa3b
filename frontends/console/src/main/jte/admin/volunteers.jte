@import dev.millrace.console.frame.Breadcrumb
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.admin.VolunteerPages.View view
@template.frame.layout(request = request, title = "Volunteers", above = java.util.List.of(new Breadcrumb("Machines", "/machines")), content = @`
<div class="page__body">
  <p class="status-line">A volunteer is a PC that contributes spare CPU time. <span>Its owner sets the limits, and Millrace checks the results.</span></p>
  <form class="card card--padded stack" method="post" action="/machines/volunteers">
    @template.frame.field(label = "PC name", name = "name", hint = "Up to 40 lowercase letters, digits, hyphens and dots.")
    <div class="row"><button class="button button--primary" type="submit">@template.frame.icon("plus")Create invitation</button></div>
  </form>
  <section class="card card--padded stack" aria-labelledby="buckets-title">
    <h2 id="buckets-title">Bucket access</h2>
    <p>A job uses volunteers only when it asks for them, and only for the buckets that allow it. A volunteer can read the input of its tasks, including the file names.</p>
    @if(view.buckets().isEmpty())
      <p class="muted">No buckets yet.</p>
    @endif
    @for(var entry : view.buckets())
      !{var name = entry.bucket().value();}
      <div class="row">
        <b>${name}</b>
        <span class="badge ${entry.allowed() ? "badge--warn" : ""}">${entry.allowed() ? "Volunteers allowed" : "Not allowed"}</span>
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
