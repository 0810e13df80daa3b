package dev.millrace.console.files;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.Files;
import dev.millrace.client.access.Right;
import dev.millrace.console.frame.Form;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.frame.Visit;
import dev.millrace.model.BucketName;
import dev.millrace.model.DeleteMarker;
import dev.millrace.model.ListRequest;
import dev.millrace.model.Listed;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;

/// Deletes, restores and renames a selection, one [Batch] in each request.
public final class FileChanges {
  /// A toast with a form that sends the selection again.
  ///
  /// @param automatic whether it is the next batch. Otherwise it waits for a click
  public record FollowUp(
      String text,
      String action,
      Selection selection,
      Map<String, String> fields,
      boolean automatic) {
    /// The text of its button.
    public String button() {
      return automatic ? "Go on" : "Undo";
    }
  }

  private FileChanges() {}

  public static void addTo(Routes routes) {
    routes.post("/files/{bucket}/delete", FileChanges::delete);
    routes.post("/files/{bucket}/undelete", FileChanges::undelete);
    routes.post("/files/{bucket}/rename-dialog", visit -> visit.dialog("files/rename", one(visit)));
    routes.post("/files/{bucket}/rename", FileChanges::rename);
  }

  /// The undo is for the delete markers from the time of the first to that of the last one, so that
  /// it leaves alone what was deleted earlier. A bucket that does not keep versions has no undo,
  /// and so asks first.
  public static void delete(Visit visit) {
    Selection selection = Selection.of(visit);
    Files files = visit.millrace().files();
    BucketName bucket = selection.folder().bucket();
    boolean forGood = keepsNoVersions(files, bucket);
    if (forGood && !visit.form().checked("confirmed") && visit.form().number("done").isEmpty()) {
      visit.dialog("files/delete-for-good", selection);
      return;
    }
    Batch batch = Batch.read(files, selection, visit.form(), false);
    List<DeleteMarker> markers =
        batch.apply(
            entry -> Optional.of(files.delete(bucket, entry.key(), Optional.of(entry.version()))));
    LongSummaryStatistics times =
        markers.stream().mapToLong(DeleteMarker::createdMillis).summaryStatistics();
    visit.form().number("from").ifPresent(times::accept);
    visit.form().number("to").ifPresent(times::accept);
    Map<String, String> period =
        forGood || times.getCount() == 0
            ? Map.of()
            : Map.of("from", Long.toString(times.getMin()), "to", Long.toString(times.getMax()));
    if (continues(visit, "/delete", "Deleting", batch, markers.size(), period)) {
      return;
    }
    Folder folder = selection.folder();
    String text =
        "Deleted " + total(visit, markers.size()) + " from " + visit.formats().name(folder.name());
    if (period.isEmpty()) {
      visit.done(text, folder.url());
    } else {
      var undo = new FollowUp(text, folder.url("/undelete"), selection, period, false);
      visit.done("files/follow-up", undo, folder.url());
    }
  }

  static boolean keepsNoVersions(Files files, BucketName bucket) {
    return files.buckets().stream()
        .anyMatch(it -> it.name().equals(bucket) && it.settings().replaces());
  }

  /// Removes delete markers, so that the files are again the versions that they were.
  private static void undelete(Visit visit) {
    Selection selection = Selection.of(visit);
    Files files = visit.millrace().files();
    Form form = visit.form();
    long from = form.number("from").orElse(0L);
    long to = form.number("to").orElse(Long.MAX_VALUE);
    Batch batch = Batch.read(files, selection, form, true);
    List<Listed> restored =
        batch.apply(entry -> {
          if (!entry.deleteMarker() || entry.createdMillis() < from || entry.createdMillis() > to) {
            return Optional.empty();
          }
          files.destroy(ref(selection, entry));
          // The versions under the marker may have been freed.
          return Listing.newest(files, selection.folder().bucket(), entry.key().value(), false);
        });
    Map<String, String> period = Map.of("from", form.text("from"), "to", form.text("to"));
    if (!continues(visit, "/undelete", "Restoring", batch, restored.size(), period)) {
      visit.done("Restored " + total(visit, restored.size()), selection.folder().url());
    }
  }

  /// Copies each file by reference, and then deletes the version that was copied. After a failure
  /// every file has its old name, its new name, or both.
  private static void rename(Visit visit) {
    Selection selection = one(visit);
    Files files = visit.millrace().files();
    BucketName bucket = selection.folder().bucket();
    boolean isFolder = selection.files().isEmpty();
    String source = selection.keys().getFirst();
    Folder parent =
        isFolder ? selection.folders().getFirst().parent() : Folder.containing(bucket, source);
    String name = checkedName(visit.form().required("name"));
    String target = parent.prefix() + name + (isFolder ? "/" : "");
    if (isFolder && target.startsWith(source)) {
      throw Form.invalid("name: a folder can’t move into itself: choose another name");
    }
    if (!visit.caller().may(Right.DELETE, bucket, source)) {
      throw new MillraceException(
          ErrorCode.ACCESS_DENIED, "rename: it needs the right to delete: ask your administrator");
    }
    boolean joins = isFolder && visit.form().checked("join");
    if (!joins && exists(files, bucket, target, isFolder)) {
      throw Form.invalid("name '" + Text.printable(name) + "': it exists already: choose another");
    }
    Batch batch = Batch.read(files, selection, visit.form(), false);
    List<DeleteMarker> moved =
        batch.apply(entry -> {
          var key = new ObjectKey(target + entry.key().value().substring(source.length()));
          files.copy(ref(selection, entry), bucket, key);
          return Optional.of(files.delete(bucket, entry.key(), Optional.of(entry.version())));
        });
    Map<String, String> fields = Map.of("name", name, "join", "on");
    if (!continues(visit, "/rename", "Renaming", batch, moved.size(), fields)) {
      visit.done("Renamed " + total(visit, moved.size()), selection.folder().url());
    }
  }

  /// A name that a person has typed for a file or a folder. Slashes in it make folders.
  static String checkedName(String typed) {
    String name = typed.strip();
    for (String part : name.split("/", -1)) {
      if (List.of("", ".", "..").contains(part)) {
        throw Form.invalid(
            "name '" + Text.printable(name) + "': a part is empty, '.' or '..': choose another");
      }
    }
    return name;
  }

  private static boolean exists(Files files, BucketName bucket, String key, boolean isFolder) {
    return files.list(ListRequest.all(bucket, key).limitedTo(1)).entries().stream()
        .anyMatch(entry -> isFolder || entry.key().value().equals(key));
  }

  private static Selection one(Visit visit) {
    Selection selection = Selection.of(visit);
    if (selection.size() != 1 || selection.keys().getFirst().isEmpty()) {
      throw Form.invalid("rename: it is for one file or folder: select only one");
    }
    return selection;
  }

  /// Answers with the form for the next batch, if there is one.
  private static boolean continues(
      Visit visit, String action, String verb, Batch batch, int count, Map<String, String> kept) {
    if (batch.next().isEmpty()) {
      return false;
    }
    Map<String, String> fields = new HashMap<>(kept);
    fields.putAll(batch.next());
    fields.put("done", Long.toString(visit.form().number("done").orElse(0L) + count));
    Selection selection = Selection.of(visit);
    String text = verb + ": " + total(visit, count) + " so far. Keep this tab open.";
    var next = new FollowUp(text, selection.folder().url(action), selection, fields, true);
    visit.done("files/follow-up", next, "");
    return true;
  }

  private static String total(Visit visit, int count) {
    return visit.formats().count(visit.form().number("done").orElse(0L) + count, "file");
  }

  private static ObjectRef ref(Selection selection, Listed entry) {
    return new ObjectRef(selection.folder().bucket(), entry.key(), Optional.of(entry.version()));
  }
}
