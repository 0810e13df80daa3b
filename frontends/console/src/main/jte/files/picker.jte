@import dev.millrace.console.frame.Url
@import dev.millrace.model.KeyPaths
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.files.Picker view
!{var formats = request.formats();}
!{var open = view.open().map(folder -> folder.path()).orElse("");}
!{var paths = view.paths();}
<fieldset class="picker" id="${view.inputs() ? "input-picker" : "folder-picker"}" tabindex="-1" hx-target="this" hx-swap="outerHTML">
  <legend>${view.inputs() ? "Files and folders" : "Folder"}</legend>
  <div class="card">
    @if(!open.isEmpty())
      <div class="picker__place">
        <button class="button button--quiet button--icon" type="button" hx-post="${view.url(KeyPaths.parent(open))}" aria-label="Parent folder">@template.frame.icon("left")</button>
        <b>${formats.name(open)}</b>
        @if(!view.inputs())
          <input type="hidden" name="target" value="${Url.encode(open)}">
        @endif
      </div>
    @endif
    <ul>
      @for(var path : paths)
        !{var name = formats.name(view.label(path));}
        !{var id = "pick-" + Url.encode(path);}
        <li>
          @if(view.inputs())
            <input type="checkbox" id="${id}" name="input" value="${Url.encode(path)}" checked="${view.chosen().contains(path)}" aria-label="Select ${name}">
          @endif
          @if(path.endsWith("/"))
            <button class="file file--folder" type="button" hx-post="${view.url(path)}">@template.frame.icon("folder")<span>${name}</span></button>
          @else
            <label class="file" for="${id}">@template.frame.icon("file")<span>${name}</span>@template.files.linkBadge(view.isLink(path))</label>
          @endif
        </li>
      @endfor
      @if(view.moreUrl().isPresent())
        <li><button class="file" type="button" hx-post="${view.moreUrl().get()}">@template.frame.icon("right")<span>Next page</span></button></li>
      @elseif(paths.isEmpty())
        <li class="muted">${view.inputs() ? "This folder is empty." : "No subfolders."}</li>
      @elseif(open.isEmpty() && view.listing().empty())
        <li><button class="file" type="button" hx-post="${view.url(KeyPaths.parent(paths.getFirst()))}">@template.frame.icon("plus")<span>Add more</span></button></li>
      @endif
    </ul>
    @if(!view.inputs() && view.open().filter(it -> it.allows(request.caller(), dev.millrace.client.access.Right.WRITE)).isPresent())
      <div class="picker__new">
        <input class="input" name="new-folder" placeholder="New folder" aria-label="New folder" autocomplete="off">
        <button class="button" type="button" hx-post="/picker/new-folder">@template.frame.icon("plus")Create</button>
      </div>
    @endif
  </div>
</fieldset>
