package dev.millrace.console.files;

import dev.millrace.base.Text;
import dev.millrace.client.Files;
import dev.millrace.client.operation.MoveOperations;
import dev.millrace.console.frame.Form;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.frame.Url;
import dev.millrace.console.frame.Visit;
import dev.millrace.model.BucketName;
import dev.millrace.model.KeyPaths;
import dev.millrace.model.ListPage;
import dev.millrace.model.ListRequest;
import dev.millrace.model.Listed;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Moves or copies a selection to another folder. One request does a bounded part, and the browser
/// sends the selection again with the position of the next. No bytes are copied.
public final class Transfer {
  /// A selected name costs several commits, so it counts as this many files of a folder.
  private static final int ROWS_OF_A_NAME = 10;

  /// The dialog that asks for the folder.
  public record Dialog(Selection selection, boolean moves, Picker picker) {}

  private final Visit visit;
  private final Files files;
  private final Selection selection;
  private final BucketName source;
  private final Folder target;
  private final boolean merges;

  /// The selected name that is under way, its new path, and the last key that is done of it.
  private int index;

  private Optional<String> newPath;
  private Optional<String> after;
  private long count;
  private long links;
  private long suspended;

  private Transfer(Visit visit) {
    Form form = visit.form();
    this.visit = visit;
    this.files = visit.millrace().files();
    this.selection = Selection.of(visit);
    this.source = selection.folder().bucket();
    this.target = Picker.target(visit);
    this.merges = form.optional("join").isPresent();
    this.index = Math.clamp(form.number("index").orElse(0L), 0, selection.size());
    this.newPath = form.decoded("to").stream().findFirst();
    this.after = form.decoded("after").stream().findFirst();
    this.links = form.number("links").orElse(0L);
    this.suspended = form.number("suspended").orElse(0L);
  }

  public static void addTo(Routes routes) {
    routes.post("/files/{bucket}/move-dialog", visit -> ask(visit, true));
    routes.post("/files/{bucket}/copy-dialog", visit -> ask(visit, false));
    routes.post("/files/{bucket}/move", visit -> new Transfer(visit).run(true));
    routes.post("/files/{bucket}/copy", visit -> new Transfer(visit).run(false));
  }

  private static void ask(Visit visit, boolean moves) {
    Selection selection = Selection.of(visit);
    visit.dialog(
        "files/transfer",
        new Dialog(selection, moves, Picker.ofFolder(visit, Optional.of(selection.folder()))));
  }

  private void run(boolean moves) {
    List<String> paths = selection.paths();
    if (index == 0 && after.isEmpty()) {
      check(moves);
    }
    for (int rows = 0; rows + count < Batch.ROWS && index < paths.size(); rows += ROWS_OF_A_NAME) {
      after = moves ? move(paths.get(index)) : copy(paths.get(index));
      if (after.isEmpty()) {
        index++;
        newPath = Optional.empty();
      }
    }
    if (FileChanges.continues(
        visit,
        moves ? "/move" : "/copy",
        moves ? "Moving" : "Copying",
        position(),
        count,
        Map.of())) {
      return;
    }
    selection.keepFolder(files);
    visit.done(
        (moves ? "Moved " : "Copied ")
            + FileChanges.total(visit, count)
            + " to "
            + visit.formats().name(target.name())
            + FileChanges.linkNote(visit, links, suspended),
        selection.folder().url());
  }

  /// Refuses before anything is changed.
  private void check(boolean moves) {

    Set<String> taken = new HashSet<>();
    for (String path : selection.keys()) {
      String name = "'" + Text.printable(KeyPaths.name(path)) + "'";
      boolean folder = path.isEmpty() || path.endsWith("/");
      if (folder && target.path().startsWith(source + "/" + path)) {
        throw Form.invalid(name + ": a folder can’t go into itself: choose another folder");
      }
      if (moves
          && !(folder && merges)
          && (!taken.add(atTarget(path))
              || Listing.exists(files, target.bucket(), atTarget(path)))) {
        throw Form.invalid(
            name + ": that folder has this name already: choose another, or rename it first");
      }
    }
  }

  private String atTarget(String path) {
    return target.prefix() + path.substring(KeyPaths.parent(path).length());
  }

  /// @return where the next step of this path begins
  private Optional<String> move(String path) {
    MoveOperations.Moved moved =
        visit.call(
            MoveOperations.MOVE,
            new MoveOperations.Move(
                source,
                path,
                target.bucket(),
                atTarget(path),
                merges && path.endsWith("/"),
                after));
    count += moved.files();
    links += moved.links();
    suspended += moved.suspendedLinks();
    return moved.next();
  }

  private Optional<String> copy(String path) {
    String to = newPath.orElseGet(() -> Listing.freePath(files, target.bucket(), atTarget(path)));
    newPath = Optional.of(to);
    if (!path.endsWith("/")) {
      files.copy(
          ObjectRef.current(source, new ObjectKey(path)), target.bucket(), new ObjectKey(to));
      count++;
      return Optional.empty();
    }
    ListPage page =
        files.list(
            Listing.request(new Folder(source, path), "", false, after.orElse(""))
                .limitedTo(Batch.ROWS));
    List<Listed> copied =
        new Batch(page.entries(), Map.of())
            .apply(entry -> {
              var key = new ObjectKey(to + entry.key().value().substring(path.length()));
              files.copy(entry.in(source), target.bucket(), key);
              return Optional.of(entry).filter(it -> !it.folderMarker());
            });
    count += copied.size();
    return page.next().map(ListRequest.Cursor::key);
  }

  /// The fields of the next request. Empty when all is done.
  private Map<String, String> position() {
    Map<String, String> fields = new HashMap<>();
    if (index < selection.size()) {
      fields.put("target", Url.encode(target.path()));
      fields.put("join", visit.form().text("join"));
      fields.put("index", Integer.toString(index));
      fields.put("links", Long.toString(links));
      fields.put("suspended", Long.toString(suspended));
      newPath.ifPresent(path -> fields.put("to", Url.encode(path)));
      after.ifPresent(key -> fields.put("after", Url.encode(key)));
    }
    return fields;
  }
}
