package dev.millrace.console.files;

import static dev.millrace.base.MillraceException.invalid;

import dev.millrace.client.access.Right;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.frame.Url;
import dev.millrace.model.KeyPaths;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A form control for browsing folders. It picks either one folder, submitted as `target`, or any
/// number of files and folders, submitted as `input`. Both are paths that begin with the bucket.
///
/// @param inputs whether it picks several files and folders rather than one folder
/// @param open the folder being shown, or empty for the list of buckets
/// @param chosen the inputs picked so far
public record Picker(boolean inputs, Optional<Folder> open, Listing listing, List<String> chosen) {
  public static void addTo(Routes routes) {
    // Use POST, because the picked inputs may not fit into a URL.
    routes.post("/picker", Picker::browse);
    routes.post("/picker/new-folder", Picker::makeFolder);
  }

  /// Creates a folder picker, which starts at `near` if the user may store files there.
  public static Picker ofFolder(ConsoleRequest request, Optional<Folder> near) {
    Optional<Folder> open = near.filter(it -> it.allows(request.caller(), Right.WRITE));
    return of(request, false, open.or(() -> onlyRoot(request)), List.of());
  }

  /// Creates an input picker. If inputs have already been chosen, it lists only those.
  public static Picker ofInputs(ConsoleRequest request, List<String> chosen) {
    return chosen.isEmpty()
        ? of(request, true, onlyRoot(request), chosen)
        : new Picker(true, Optional.empty(), Listing.of(List.of()), chosen);
  }

  /// Creates an input picker, which starts at `near` if the user may read that folder.
  public static Picker ofInputs(
      ConsoleRequest request, List<String> chosen, Optional<Folder> near) {
    Optional<Folder> open = near.filter(it -> it.allows(request.caller(), Right.READ));
    return open.isPresent() ? of(request, true, open, chosen) : ofInputs(request, chosen);
  }

  /// Returns the folder picked in a form, or the new subfolder whose name the user typed.
  public static Folder target(ConsoleRequest request) {
    return request.form().decoded("target").stream()
        .findFirst()
        .map(Folder::parse)
        .map(open ->
            request
                .form()
                .optional("new-folder")
                .map(name -> new Folder(open.bucket(), open.child(name)))
                .orElse(open))
        .orElseThrow(() -> invalid("Choose a folder from the list"));
  }

  private static void makeFolder(ConsoleRequest request) {
    if (request.form().text("new-folder").isBlank()) {
      throw invalid("Enter a name for the new folder");
    }
    Folder folder = target(request);
    folder.ensureExists(request.files());
    request.fragment("files/picker", of(request, false, Optional.of(folder), List.of()));
  }

  private static void browse(ConsoleRequest request) {
    boolean inputs = request.query().checked("inputs");
    Optional<Folder> open = request.query().optional("open").map(Folder::parse);
    request.fragment(
        "files/picker",
        of(request, inputs, open, inputs ? request.form().decoded("input") : List.of()));
  }

  private static Picker of(
      ConsoleRequest request, boolean inputs, Optional<Folder> open, List<String> chosen) {
    Listing listing =
        open.map(folder ->
                Listing.of(
                    request.files(), folder, Order.BY_NAME, ListingCursor.of(request.query())))
            .orElseGet(() -> Listing.of(FolderPages.rootsOf(request)));
    return new Picker(inputs, open, listing, chosen);
  }

  /// Returns the user's top-level folder if there is exactly one, so that the picker can start
  /// inside it instead of showing a list with one entry.
  private static Optional<Folder> onlyRoot(ConsoleRequest request) {
    return Optional.of(FolderPages.rootsOf(request))
        .filter(it -> it.size() == 1)
        .map(List::getFirst);
  }

  /// Returns the URL that opens another folder, or the list of buckets if the path is empty.
  public String url(String path) {
    return Url.of("/picker", "inputs", inputs ? "1" : "", "open", path);
  }

  /// Returns the URL of the next page, if that page could contain something to pick. A sorted
  /// listing puts folders first, so a folder picker needs no further page once files appear.
  public Optional<String> moreUrl() {
    if (!inputs && listing.sorted() && !listing.files().isEmpty()) {
      return Optional.empty();
    }
    return listing.next().map(next -> next.addTo(url(open.orElseThrow().path())));
  }

  /// Returns the paths to show: chosen inputs that aren't in the current listing, followed by the
  /// listing.
  public List<String> paths() {
    List<String> listed = new ArrayList<>(listing.folders().stream().map(Folder::path).toList());
    if (inputs) {
      listing.files().forEach(file -> listed.add(open.orElseThrow().bucket() + "/" + file.key()));
    }
    return Stream.concat(chosen.stream().filter(it -> !listed.contains(it)), listed.stream())
        .toList();
  }

  /// Whether a listed path is a symbolic link.
  public boolean isLink(String path) {
    return listing.files().stream()
        .anyMatch(file ->
            file.file().link() && path.equals(open.orElseThrow().bucket() + "/" + file.key()));
  }

  /// Returns the label for a path. Direct children of the open folder are shown by name only.
  public String label(String path) {
    boolean direct = KeyPaths.parent(path).equals(open.map(Folder::path).orElse(""));
    return direct && !KeyPaths.name(path).isEmpty() ? KeyPaths.name(path) : path;
  }
}
