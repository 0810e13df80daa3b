package dev.millrace.console.backup;

import dev.millrace.client.operation.SnapshotFileOperations;
import dev.millrace.client.operation.SnapshotFileOperations.OfSnapshotFolder;
import dev.millrace.client.operation.SnapshotFileOperations.SnapshotFolder;
import dev.millrace.console.files.Folder;
import dev.millrace.console.files.Picker;
import dev.millrace.console.frame.Breadcrumb;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Form;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.frame.Url;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The pages on which an administrator browses a snapshot and restores files from it.
public final class SnapshotPages {
  static final String PATH = BackupPages.PATH + "/files";

  /// A folder in a snapshot.
  ///
  /// @param target the name of the backup target that holds the snapshot
  /// @param folder `BUCKET/PREFIX/`, or an empty string for the list of buckets
  public record Place(String target, String snapshot, String folder) {
    static Place of(ConsoleRequest request) {
      Form query = request.query();
      return new Place(query.required("target"), query.required("snapshot"), query.text("folder"));
    }

    public Place subfolder(String name) {
      return new Place(target, snapshot, folder + name);
    }

    /// Returns the URL of this folder's page, or of an action on the folder.
    public String url(String action) {
      return Url.of(PATH + action, "target", target, "snapshot", snapshot, "folder", folder);
    }
  }

  /// One page of a folder's listing.
  ///
  /// @param crumbs the breadcrumbs, ending with the folder itself
  /// @param first whether this is the first page
  public record View(Place place, SnapshotFolder listing, List<Breadcrumb> crumbs, boolean first) {}

  /// The files selected for a restore.
  ///
  /// @param names the selected names, or empty for the whole folder
  /// @param bucketExists whether the store still has the original bucket
  /// @param picker the folder picker, present if the files are restored to another folder
  public record Selection(
      Place place, List<String> names, boolean bucketExists, Optional<Picker> picker) {}

  private SnapshotPages() {}

  static void addTo(Routes routes) {
    routes.get(PATH, SnapshotPages::show);
    routes.post(PATH + "/restore-dialog", SnapshotPages::showRestoreDialog);
    routes.post(PATH + "/restore", request -> new BackupRestoreFlow(request).begin());
    routes.post(PATH + "/restore/{id}", request -> new BackupRestoreFlow(request).proceed());
  }

  private static void showRestoreDialog(ConsoleRequest request) {
    Place place = Place.of(request);
    Folder original = Folder.parse(place.folder());
    boolean exists =
        request.files().buckets().stream().anyMatch(it -> it.name().equals(original.bucket()));
    Optional<Picker> picker =
        request
            .query()
            .optional("pick")
            .map(_ -> Picker.ofFolder(request, exists ? Optional.of(original) : Optional.empty()));
    request.dialog("backup/restore", new Selection(place, names(request), exists, picker));
  }

  private static void show(ConsoleRequest request) {
    Place place = Place.of(request);
    Optional<String> after = request.query().optional("after");
    SnapshotFolder listing =
        request.call(
            SnapshotFileOperations.LIST,
            new OfSnapshotFolder(
                place.target(),
                place.snapshot(),
                request.query().optional("folder"),
                after,
                request.query().optional("find")));
    var above = new Place(place.target(), place.snapshot(), "");
    List<Breadcrumb> crumbs =
        new ArrayList<>(
            List.of(
                new Breadcrumb("Backup", BackupPages.PATH),
                new Breadcrumb(
                    request.formats().time(listing.snapshot().createdMillis()), above.url(""))));
    List<String> names = List.of(place.folder().split("/", -1));
    for (String name : names.subList(0, names.size() - 1)) {
      above = above.subfolder(name + "/");
      crumbs.add(new Breadcrumb(request.formats().name(name), above.url("")));
    }
    request.page("backup/files", new View(place, listing, crumbs, after.isEmpty()));
  }

  static List<String> names(ConsoleRequest request) {
    return Stream.of("subfolder", "file")
        .flatMap(it -> request.form().decoded(it).stream())
        .toList();
  }
}
