package dev.millrace.cli.files;

import dev.millrace.cli.command.Selected;
import dev.millrace.cli.files.RestoreStep.CopyBack;
import dev.millrace.cli.files.RestoreStep.Leave;
import dev.millrace.cli.files.RestoreStep.Remove;
import dev.millrace.cli.files.RestoreStep.Restore;
import dev.millrace.cli.files.RestoreStep.Say;
import dev.millrace.client.Files;
import dev.millrace.client.operation.HistoryOperations.Departure;
import dev.millrace.client.operation.HistoryOperations.Past;
import dev.millrace.model.KeyHistory;
import dev.millrace.model.Listed;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.catalog.HistoryGap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Decides what a restore does with each key. It changes nothing. A history is newest first, and is
/// empty when it has moved away. See `docs/design/files.md`.
///
/// @param suspended whether the bucket's versioning is
/// @param delete whether files that did not exist at that time are removed
/// @param isBack whether a name that a file has left has its content again
record RestorePlanner(
    Files files, Selected selected, boolean suspended, boolean delete, Predicate<String> isBack) {
  static final String FROM_BACKUP = "use a backup ('millrace backup ls' lists its snapshots)";

  /// Brings back the last version of a deleted file.
  List<RestoreStep> undelete(List<Listed> history) {
    return settle(
        history, history.stream().filter(it -> !it.deleteMarker()).findFirst(), Past.NONE);
  }

  /// Brings back what a key showed at a time.
  List<RestoreStep> at(ObjectKey key, List<Listed> history, Past past, long millis) {
    Optional<Departure> departure = past.departure().filter(Departure::existed);
    if (departure.isPresent()) {
      return copyBack(key, history, departure.get());
    }
    if (history.isEmpty()) {
      return List.of();
    }
    if (past.misdated()) {
      return fail(
          key,
          "a version is dated in the future, so its real age is unknown: choose one with 'millrace versions'");
    }
    List<Listed> old = history.stream().filter(it -> it.createdMillis() <= millis).toList();
    Optional<Listed> own = old.stream().filter(it -> formerName(past, it).isEmpty()).findFirst();
    Optional<HistoryGap> gap =
        history.stream()
            .takeWhile(it -> !own.equals(Optional.of(it)))
            .filter(it ->
                own.filter(version -> !version.deleteMarker()).isEmpty()
                    || formerName(past, it).isEmpty())
            .flatMap(it -> Stream.ofNullable(past.gaps().get(it.version().toString())))
            .filter(it -> it.contains(millis))
            .findFirst();
    if (gap.isPresent()) {
      return fail(key, gone(gap.get()));
    }
    if (own.filter(it -> !it.deleteMarker()).isPresent()
        || old.isEmpty()
        || old.getFirst().deleteMarker()) {
      return settle(history, own, past);
    }
    return arrived(history, old.getFirst(), past);
  }

  /// The name had no file at that time, and one that existed then has moved here. That file gets
  /// its content of that time, and is removed only when its former name has it.
  private List<RestoreStep> arrived(List<Listed> history, Listed version, Past past) {
    String from = formerName(past, version).orElseThrow();
    boolean deleted = new KeyHistory(history).trash().contains(version);
    boolean back = isBack.test(from);
    if (back && (delete || deleted)) {
      return settle(history, Optional.empty(), past);
    }
    boolean superseded = deleted && !history.getFirst().deleteMarker();
    List<RestoreStep> steps =
        new ArrayList<>(superseded ? List.of() : settle(history, Optional.of(version), past));
    if (!back) {
      steps.add(
          new Say(
              version.key(),
              "the file was at %s at that time, and was not moved back: restore a folder that contains both locations"
                  .formatted(from),
              delete || superseded));
    }
    return steps;
  }

  private List<RestoreStep> copyBack(ObjectKey key, List<Listed> history, Departure departure) {
    if (departure.restored()) {
      return List.of();
    }
    Optional<ObjectRef> version = departure.version().filter(it -> !files.isLost(it));
    if (version.isEmpty()) {
      return fail(
          key,
          "it has moved to %s, and its version of that time can't be read there: %s"
              .formatted(departure.to(), FROM_BACKUP));
    }
    return unlessDestructive(
        key,
        history,
        Optional.empty(),
        new CopyBack(version.get(), key, !history.isEmpty() && !history.getFirst().deleteMarker()));
  }

  /// Takes back what one account has done to a key.
  List<RestoreStep> undo(ObjectKey key, List<Listed> history, Past past, AccountChanges changes) {
    changes.visit(key);
    if (changes.moved(key, past)) {
      List<RestoreStep> steps = at(key, history, past, changes.sinceMillis());
      boolean settled = steps.isEmpty() && past.departure().map(Departure::existed).orElse(true);
      return !settled && changes.othersChanged(history, past)
          ? fail(
              key,
              "%s moved a file %s, and others have changed that file or this name too: choose a version with 'millrace versions'"
                  .formatted(
                      changes.user(),
                      past.departure().map(it -> "from here to " + it.to()).orElse("here")))
          : steps;
    }
    List<RestoreStep> steps = new ArrayList<>();
    past.departure()
        .filter(it -> it.existed() && !it.restored() && changes.movedFrom(key))
        .ifPresent(it ->
            steps.addAll(
                fail(
                    key,
                    "%s and others have moved it, to %s: restore this file without --by"
                        .formatted(changes.user(), it.to()))));
    past.departure()
        .filter(changes::changedOutside)
        .ifPresent(it ->
            steps.addAll(
                fail(
                    key,
                    "%s changed it, and it has moved to %s: restore it there"
                        .formatted(changes.user(), it.to()))));
    if (history.isEmpty()) {
      return steps;
    }
    AccountChanges.Undo undo = changes.undo(history, past);
    undo.doubt().ifPresent(why -> steps.add(new Say(key, why, false)));
    undo.obstacle().ifPresent(why -> steps.addAll(fail(key, why)));
    if (undo.newest() > 0) {
      Optional<Listed> wanted = history.stream().skip(undo.newest()).findFirst();
      if (wanted.isEmpty() && !delete && !history.getFirst().deleteMarker()) {
        steps.add(
            new Say(key, "it has no version from before " + changes.user() + " changed it", false));
      }
      steps.addAll(
          wanted.filter(it -> !it.deleteMarker() && files.isLost(selected.ref(it))).isPresent()
              ? fail(key, "the data of its earlier version is lost: " + FROM_BACKUP)
              : settle(history, wanted, past));
    }
    return steps;
  }

  /// @param then the version or delete marker to go back to; absent when the key had none
  private List<RestoreStep> settle(List<Listed> history, Optional<Listed> then, Past past) {
    Listed current = history.getFirst();
    ObjectKey key = current.key();
    Optional<Listed> wanted = then.filter(version -> !version.deleteMarker());
    if (wanted
        .map(it -> same(files, selected, current, it) && !repairs(current, it))
        .orElse(current.deleteMarker())) {
      return List.of();
    }
    if (wanted.isPresent()) {
      return unlessDestructive(key, history, wanted, new Restore(wanted.get(), current));
    }
    if (past.renamedFrom().isPresent()) {
      return fail(
          key,
          "it was renamed from %s, whose version is gone, so it was left in place: copy it there, or %s"
              .formatted(past.renamedFrom().get(), FROM_BACKUP));
    }
    if (delete && past.gaps().containsKey(HistoryGap.UNRECORDED)) {
      return fail(
          key,
          "it was kept because it may not be new (earlier releases didn't record destroyed versions): if it is new, remove it with 'millrace rm', otherwise "
              + FROM_BACKUP);
    }
    return unlessDestructive(key, history, wanted, delete ? new Remove(current) : new Leave());
  }

  /// A new version replaces the null version, and a listing does not tell which one that is.
  private List<RestoreStep> unlessDestructive(
      ObjectKey key, List<Listed> history, Optional<Listed> wanted, RestoreStep step) {
    return suspended
            && history.stream()
                .anyMatch(it -> !it.deleteMarker() && !wanted.equals(Optional.of(it)))
        ? fail(
            key,
            "versioning is suspended, so a change could destroy one of its versions: enable versioning first")
        : List.of(step);
  }

  static String gone(HistoryGap gap) {
    return "its earlier version %s, so nothing is changed: %s"
        .formatted(
            gap.fromMillis() == 0 ? "may have expired" : "has expired or was destroyed",
            FROM_BACKUP);
  }

  private static Optional<String> formerName(Past past, Listed entry) {
    return Optional.ofNullable(past.formerNames().get(entry.version().toString()));
  }

  private static List<RestoreStep> fail(ObjectKey key, String why) {
    return List.of(new Say(key, why, true));
  }

  /// Whether the current version is lost, and the wanted one has the same bytes in other chunks.
  private boolean repairs(Listed current, Listed wanted) {
    ObjectRef now = selected.ref(current);
    return !current.equals(wanted)
        && files.lost(List.of(now, selected.ref(wanted))).equals(List.of(now));
  }

  /// Whether restoring a version would change nothing. A listing has no metadata, so two versions
  /// with the same bytes are looked up.
  static boolean same(Files files, Selected selected, Listed current, Listed wanted) {
    Function<Listed, List<?>> description =
        version -> {
          ObjectInfo info = files.stat(selected.ref(version));
          return List.of(info.metadata(), info.details().headers());
        };
    return !current.deleteMarker()
        && current.etag().equals(wanted.etag())
        && current.file().equals(wanted.file())
        && (current.equals(wanted) || description.apply(current).equals(description.apply(wanted)));
  }
}
