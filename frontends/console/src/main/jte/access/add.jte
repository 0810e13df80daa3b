@import dev.millrace.console.access.Preset
@import dev.millrace.console.frame.Url
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.access.GranteePages.Dialog view
!{var path = view.target().map(it -> it.folder().path()).orElse("");}
!{var file = view.target().flatMap(it -> it.file());}
@template.frame.dialog(title = "Add person or group", action = Url.of("/access/add", "place", path), submit = file.isPresent() ? "Add to folder" : "Add", content = @`
  @if(view.target().isEmpty())
    @template.frame.field(label = "Bucket or folder", name = "place", hint = "For example lab/scans/2026")
  @elseif(file.isPresent())
    <div class="notice notice--warn">
      <span class="notice__mark">@template.frame.icon("warning")</span>
      <div class="notice__text">
        <p class="job-text">Permissions apply to whole folders, so this gives access to <b>everything in ${request.formats().name(path)}</b>.</p>
        <p><button class="button" type="button" name="file" value="${Url.encode(file.get())}" hx-post="${view.target().get().folder().url("/colleague-dialog")}">Share only this file</button></p>
      </div>
    </div>
  @else
    <p class="job-text">They will have access to everything in <b>${request.formats().name(path)}</b>, including subfolders, earlier versions and the trash.</p>
  @endif
  <div class="field">
    <label for="who">Person or group</label>
    <select class="input" id="who" name="who" required aria-describedby="who-hint">
      <option value="">Select…</option>
      @for(var grantee : view.grantees())
        <option value="${grantee.id()}">${grantee.label()}</option>
      @endfor
    </select>
    <p class="field__hint" id="who-hint">If someone has no account yet, invite them under <a href="/people">People</a> first.</p>
  </div>
  <div class="choices" role="radiogroup" aria-label="Role">
    @for(var preset : Preset.values())
      <label class="choice"><input type="radio" name="preset" value="${preset.name()}" checked="${preset == Preset.VIEWER}"><span>${preset.label()}<small>${preset.description()}</small></span></label>
    @endfor
  </div>
  <label class="check"><input type="checkbox" name="share">Can also share these files with colleagues and by link</label>
`)
