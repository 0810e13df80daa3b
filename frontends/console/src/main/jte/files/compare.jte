@import dev.millrace.console.files.Folder
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.files.FilePages.Compared view
!{var formats = request.formats();}
!{var diff = view.diff();}
!{var file = diff.newer();}
!{var folder = Folder.containing(file.bucket(), file.key().value());}
@template.frame.layout(request = request, title = formats.name(folder.shownName(file.key())), above = folder.crumbs(request, true), actions = @`
  <a class="button" href="${Folder.urlOf(file.ref())}">Details</a>
`, content = @`
<div class="page__body">
  <p class="status-line">
    @if(!diff.lines().isEmpty())
      ${formats.count(diff.count("+"), "line")} added, ${formats.number(diff.count("-"))} removed.
    @elseif(file.etag().equals(diff.older().etag()))
      The two versions are identical.
    @else
      The text is the same. <span>The line endings or encoding may differ.</span>
    @endif
  </p>
  <form class="row compare" action="/files/${file.bucket().value()}/compare">
    <input type="hidden" name="file" value="${file.key().value()}">
    @for(var side : java.util.List.of("version", "with"))
      !{var chosen = side.equals("version") ? diff.older() : file;}
      <div class="field">
        <label for="compare-${side}">${side.equals("version") ? "From" : "To"}</label>
        <select class="input" id="compare-${side}" name="${side}">
          @for(var version : view.versions())
            <option value="${version.version().toString()}" selected="${version.version().equals(chosen.id())}">${formats.exactTime(version.createdMillis())} · ${formats.size(version.sizeBytes())}</option>
          @endfor
        </select>
      </div>
    @endfor
    <button class="button" type="submit">Compare</button>
  </form>
  @if(!diff.lines().isEmpty())
    <div class="card scroll diff" tabindex="0" role="group" aria-label="Differences">
      @for(var line : diff.lines())
        @if(line.startsWith("+"))
          <ins>${line}</ins>
        @elseif(line.startsWith("-"))
          <del>${line}</del>
        @elseif(line.startsWith("@"))
          <b>From line ${line.substring(line.indexOf('+') + 1, line.lastIndexOf(','))}</b>
        @else
          <span>${line}</span>
        @endif
      @endfor
    </div>
  @endif
</div>
`)
