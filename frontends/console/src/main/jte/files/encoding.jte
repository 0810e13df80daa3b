@import dev.millrace.console.files.Folder
@import dev.millrace.console.frame.Url
@param dev.millrace.console.files.Preview.Undecoded problem
@param dev.millrace.model.ObjectRef file
@param String action = "/view"
@param String with = ""
@param boolean small = false
<div class="stack" id="encoding">
  <p>This file can’t be shown, because ${problem.cause()}.@if(!problem.choices().isEmpty()) Which encoding is it in?@endif</p>
  @if(!problem.choices().isEmpty())
    <ul>
      @for(var choice : problem.choices())
        <li><a href="${Url.of(Folder.urlOf(file, action), "with", with, "encoding", choice.value())}">${choice.value()}</a> <span class="muted">${choice.meaning()}</span></li>
      @endfor
    </ul>
    @if(!small)
      <form class="row" action="/files/${file.bucket().value()}${action}">
        <input type="hidden" name="file" value="${file.key().value()}">
        @if(file.version().isPresent())<input type="hidden" name="version" value="${file.version().get().toString()}">@endif
        @if(!with.isEmpty())<input type="hidden" name="with" value="${with}">@endif
        <div class="field">
          <label for="other-encoding">Another encoding</label>
          <input class="input" id="other-encoding" name="encoding" required>
        </div>
        <button class="button" type="submit">Show</button>
      </form>
    @endif
  @endif
</div>
