package dev.millrace.console.files;

import static dev.millrace.base.MillraceException.invalid;

import dev.millrace.client.operation.FindOperations.Match;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.frame.Url;
import dev.millrace.model.search.FileKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The search results page. The store searches in steps, each of which covers some of the files.
/// The page shows the first step's matches immediately, and requests further steps until it is
/// full.
public final class SearchPages {
  /// The search results page, or a continuation of it.
  ///
  /// @param shown the number of rows on the page, including those from this step
  /// @param places the paths of the folders to which the search can be narrowed
  public record View(
      Search search, ListingCursor cursor, Search.Page page, int shown, List<String> places) {
    public String url(ListingCursor at) {
      return at.addTo(search.url(""));
    }

    /// Whether the page has room for the matches of the next step.
    public boolean continues() {
      return page.next().isPresent() && shown < Listing.PAGE_ENTRIES;
    }
  }

  private SearchPages() {}

  static void addTo(Routes routes) {
    routes.get("/find", request -> show(request, Search.of(request.query())));
    routes.get("/find/all", SearchPages::selectAll);
    routes.post("/find/selection/{action}", SearchPages::forwardSelectionAction);
  }

  static void show(ConsoleRequest request, Search search) {
    ListingCursor cursor = ListingCursor.of(request.query());
    int alreadyShown = request.query().clamped("shown", 0, Listing.PAGE_ENTRIES - 1);
    Search.Page page = search.read(request, cursor, Listing.PAGE_ENTRIES - alreadyShown);
    List<String> places =
        Stream.concat(
                Stream.of(search.near(), search.in()),
                FolderPages.rootsOf(request).stream()
                    .filter(it -> !it.bucket().system())
                    .map(Folder::path))
            .filter(path -> !path.isEmpty())
            .distinct()
            .toList();
    request.page(
        "files/search",
        new View(search, cursor, page, alreadyShown + page.matches().size(), places));
  }

  /// Returns the value that represents a match in a selection. Buckets, and single files shared by
  /// a colleague, can't be selected.
  public static Optional<String> item(Match match) {
    return match.path().isEmpty() || match.share().isPresent()
        ? Optional.empty()
        : Optional.of(
            Selection.item(match.bucket(), match.path(), match.kind() == FileKind.FOLDER));
  }

  private static void selectAll(ConsoleRequest request) {
    if (Search.of(request.query()).deleted()) {
      throw invalid("To select deleted files, open the trash in their folder");
    }
    List<String> items = new ArrayList<>();
    boolean complete =
        Search.of(request.query())
            .forEachBatch(
                request,
                matches -> {
                  matches.forEach(match -> item(match).ifPresent(items::add));
                  Selection.requireWithinLimit(items.size());
                });
    if (!complete) {
      throw invalid("The search timed out. Choose a folder under Location to narrow it");
    }
    request.fragment("files/all", String.join(" ", items));
  }

  /// Forwards an action on selected matches to the route of their common parent folder.
  private static void forwardSelectionAction(ConsoleRequest request) {
    Folder folder = Selection.commonFolder(request.form());
    request.repeatAt(Actions.of(request, folder).url("/" + Url.encode(request.path("action"))));
  }
}
