@import dev.millrace.model.search.FileKind
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.files.SearchPages.View view
!{var search = view.search();}
<button class="button narrow-only filters__toggle" type="button" aria-expanded="false" aria-controls="filters" data-toggle-filters>Filters</button>
<form class="filters" id="filters" action="/find" aria-label="Filters" autocomplete="off" data-filters>
  @if(search.deleted())<input type="hidden" name="trash" value="1">@endif
  <input type="hidden" name="find" value="${search.words()}">
  <input type="hidden" name="near" value="${search.near()}">
  <div class="field">
    <label for="find-in">Location</label>
    <select class="input" id="find-in" name="in">
      <option value="">Everywhere</option>
      @for(var place : view.places())<option value="${place}" selected="${place.equals(search.in())}">${request.formats().name(place)}</option>@endfor
    </select>
  </div>
  <div class="field">
    <label for="find-kind">Type</label>
    <select class="input" id="find-kind" name="kind">
      <option value="">Any</option>
      @for(var kind : FileKind.values())
        !{var word = kind.name().toLowerCase(java.util.Locale.ROOT);}
        <option value="${word}" selected="${word.equals(search.kind())}">${kind.name().charAt(0)}${word.substring(1)}</option>
      @endfor
    </select>
  </div>
  <div class="field"><label for="find-from">${search.deleted() ? "Deleted" : "Modified"} from</label><input class="input" id="find-from" name="from" type="date" value="${search.from()}"></div>
  <div class="field"><label for="find-to">${search.deleted() ? "Deleted" : "Modified"} until</label><input class="input" id="find-to" name="to" type="date" value="${search.to()}"></div>
  <div class="field">
    <label for="find-sort">Sort by</label>
    <select class="input" id="find-sort" name="sort">
      <option value="">Folder</option>
      @for(var order : java.util.List.of("name Name", "-time Newest", "time Oldest", "-size Largest"))
        !{var words = order.split(" ", 2);}
        <option value="${words[0]}" selected="${words[0].equals(search.sort())}">${words[1]}</option>
      @endfor
    </select>
  </div>
  <button class="button" type="submit">Apply</button>
</form>
<p class="selection-hint" id="filters-changed" role="status" hidden>The filters have changed. Choose Apply to see the matching files.</p>
