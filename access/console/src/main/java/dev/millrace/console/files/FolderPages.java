package dev.millrace.console.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.Files;
import dev.millrace.client.access.Right;
import dev.millrace.console.frame.Form;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.frame.Url;
import dev.millrace.console.frame.Visit;
import dev.millrace.http.Response;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The list of a person's buckets, and the page of a folder.
public final class FolderPages {
  /// The head of a request has 24 KiB, and can contain the address of its page three times.
  private static final int URL_CHARACTERS = (int) (7 * ByteUnits.KIB);

  /// The folders at which a person's files begin.
  public record Roots(List<Folder> folders) {}

  /// The page of a folder.
  ///
  /// @param find the text that is searched for, or empty
  /// @param deleted whether the listing is of deleted files
  /// @param after where this page of the listing begins, or empty
  public record View(
      Folder folder,
      Listing listing,
      String find,
      boolean deleted,
      String after,
      Optional<Details> details) {
    /// This page at another position, with further parameters.
    public String url(String position, Object... parameters) {
      String page = folder.url("", "find", find, "deleted", deleted ? "1" : "", "after", position);
      return Url.of(page, parameters);
    }

    /// Whether the listing is all that the folder has.
    public boolean complete() {
      return after.isEmpty() && listing.next().isEmpty();
    }
  }

  private FolderPages() {}

  public static void addTo(Routes routes) {
    routes.get("/files", FolderPages::roots);
    routes.get("/new-bucket", visit -> visit.dialog("files/new-bucket", ""));
    routes.post("/files", FolderPages::createBucket);
    routes.get("/files/{bucket}", FolderPages::folder);
    routes.get(
        "/files/{bucket}/new-folder", visit -> visit.dialog("files/new-folder", Folder.of(visit)));
    routes.post("/files/{bucket}/new-folder", FolderPages::openNewFolder);
    routes.post("/files/{bucket}/run", FolderPages::run);
    routes.post("/files/{bucket}/existing", FolderPages::existing);
  }

  /// The folders at which the files of the person begin.
  public static List<Folder> rootsOf(Visit visit) {
    return visit.millrace().files().buckets().stream()
        .flatMap(bucket -> granted(visit, new Folder(bucket.name(), "")))
        .toList();
  }

  private static void roots(Visit visit) {
    List<Folder> folders = rootsOf(visit);
    if (folders.size() == 1 && !visit.caller().administrator()) {
      visit.redirect(folders.getFirst().url());
    } else {
      visit.page("files/roots", new Roots(folders));
    }
  }

  private static Stream<Folder> granted(Visit visit, Folder bucket) {
    if (bucket.allows(visit.caller(), Right.READ)) {
      return Stream.of(bucket);
    }
    return visit.caller().grants().stream()
        .filter(grant -> grant.bucket().equals(bucket.bucket().value()))
        .map(grant -> Folder.containing(bucket.bucket(), grant.prefix()))
        .distinct();
  }

  private static void createBucket(Visit visit) {
    BucketName name = new BucketName(visit.form().required("name").strip());
    visit.millrace().files().createBucket(name, Optional.empty());
    visit.done("Made the bucket " + name, new Folder(name, "").url());
  }

  private static void folder(Visit visit) {
    Folder folder = Folder.of(visit);
    Files files = visit.millrace().files();
    Form query = visit.query();
    String find = query.text("find").strip();
    String after = query.text("after");
    boolean deleted = find.isEmpty() && query.checked("deleted");
    Listing listing =
        deleted
            ? Listing.deleted(files, folder, after)
            : find.isEmpty()
                ? Listing.of(files, folder, after)
                : Listing.search(files, folder, find, after);
    Optional<Details> details =
        query.optional("file").map(key -> Details.of(visit, folder.bucket(), new ObjectKey(key)));
    visit.page("files/folder", new View(folder, listing, find, deleted, after, details));
  }

  /// Nothing is stored: a folder exists as long as it has a file.
  private static void openNewFolder(Visit visit) {
    Folder parent = Folder.of(visit);
    String name = FileChanges.checkedName(visit.form().required("name"));
    visit.redirect(new Folder(parent.bucket(), parent.prefix() + name).url());
  }

  private static void run(Visit visit) {
    Selection selection = Selection.of(visit);
    String url = "/jobs/new";
    for (String key : selection.keys()) {
      url = Url.of(url, "input", "mr://" + selection.folder().bucket() + "/" + key);
      if (url.length() > URL_CHARACTERS) {
        throw new MillraceException(
            ErrorCode.TOO_LARGE, "selection: too many names: select fewer, or their folder");
      }
    }
    visit.redirect(url);
  }

  /// Tells the script of the uploads which of its files exist, as a JSON array of booleans.
  private static void existing(Visit visit) {
    BucketName bucket = Folder.of(visit).bucket();
    Files files = visit.millrace().files();
    String json =
        visit.form().decoded("file").stream()
            .map(key -> Listing.newest(files, bucket, key, false).isPresent())
            .map(String::valueOf)
            .collect(Collectors.joining(",", "[", "]"));
    var headers =
        Map.of(
            "Content-Type",
            "application/json",
            "Millrace-Replaces",
            Boolean.toString(FileChanges.keepsNoVersions(files, bucket)));
    visit.exchange().respond(new Response(200, headers, json.getBytes(UTF_8)));
  }
}
