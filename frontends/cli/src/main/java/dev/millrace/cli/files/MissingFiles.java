package dev.millrace.cli.files;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.files.UploadHistory.Entry;
import dev.millrace.cli.files.UploadHistory.Stage;
import dev.millrace.cli.show.Printable;
import dev.millrace.local.Drives;
import dev.millrace.local.LocalErrors;
import dev.millrace.local.LocalTree;
import dev.millrace.local.PathNames;
import dev.millrace.model.ListRequest;
import dev.millrace.model.Listed;
import dev.millrace.sync.Parallel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Decides what happens to the stored copies of files that have disappeared from a folder that
/// `sync --watch` (the *watcher*) uploads. Not thread-safe.
///
/// The stored copy of a database journal (such as SQLite's `-wal` file) or of a temporary file is
/// deleted once the program that wrote it has finished. Other stored copies are deleted only with
/// `--delete`.
///
/// If a file may have disappeared by accident, for example because its drive was disconnected, it
/// is *held*. Its stored copy is kept, and the watcher warns about it until the file returns or the
/// user runs `sync --confirm-missing`.
///
/// That command runs in another process, so the two communicate through a file. The watcher lists
/// the held paths in `…-missing.txt`, next to its record of uploaded files, the [UploadHistory].
/// [#confirm] renames the list to `…-confirmed.txt`, and the watcher then treats exactly the listed
/// paths as confirmed.
final class MissingFiles {
  /// Deleting more files than this at once needs confirmation, unless the user has set another
  /// limit. If fewer than this many files remain in the folder, their number is the limit instead.
  private static final int DEFAULT_MAX_DELETE = 20;

  private static final long CLEANUP_RETRY_NANOS = Duration.ofMinutes(5).toNanos();

  /// The properties that a rename preserves, by which a renamed file is recognised.
  private record Content(String etag, Optional<Instant> modified) {
    Content(Listed listed) {
      this(listed.etag(), listed.file().modified());
    }
  }

  private final FolderWatch.Options options;

  /// The local files. `isPresent` means that the last scan found a file, whereas `contains` also
  /// covers a file that has gone missing too recently to count as gone. `isWaiting` means that a
  /// file still has to be uploaded.
  private final WatchedFiles files;

  private final UploadHistory history;
  private final Path heldFile;
  private final Path confirmedFile;
  private final TreeSet<String> held = new TreeSet<>();

  /// The paths that were held, and that the user has confirmed as removed on purpose.
  private final Set<String> confirmed = new HashSet<>();

  /// Journals and temporary files that have disappeared, and whose stored copies may be obsolete. A
  /// journal whose stored copy is still needed stays in this set, because a later version of its
  /// database will make it obsolete.
  private final Set<String> leftovers = new TreeSet<>();

  /// The error message for each leftover whose stored copy couldn't be deleted, by path.
  private final Map<String, String> cleanupFailures = new HashMap<>();

  /// The time at which those deletions may be tried again.
  private long cleanupRetryNanos;

  /// Whether `held` must be saved to its file again.
  private boolean heldChanged;

  /// Whether [#delete] may have work to do. It starts as true, so that files that disappeared
  /// before the watcher started are found.
  private boolean deletionPending = true;

  MissingFiles(
      FolderWatch.Options options, WatchedFiles files, UploadHistory history, Path historyFile) {
    this.options = options;
    this.files = files;
    this.history = history;
    this.heldFile = heldFile(historyFile);
    this.confirmedFile = confirmedFile(historyFile);
    held.addAll(readPaths(heldFile));
    // The paths in a confirmation that hasn't been processed yet stay held until `update` runs.
    held.addAll(readPaths(confirmedFile));
  }

  private static Path heldFile(Path historyFile) {
    return historyFile.resolveSibling(historyFile.getFileName() + "-missing.txt");
  }

  private static Path confirmedFile(Path historyFile) {
    return historyFile.resolveSibling(historyFile.getFileName() + "-confirmed.txt");
  }

  private static List<String> readPaths(Path file) {
    return UploadHistory.read(file).lines().map(UploadHistory::unescapeLeniently).toList();
  }

  /// `sync --confirm-missing`: tells the watcher that the held files were removed on purpose.
  static void confirm(Session session, Path source, ObjectName target) {
    Path historyFile = UploadHistory.location(session.home(), source, target);
    int count = readPaths(heldFile(historyFile)).size();
    if (count == 0) {
      throw new MillraceException(
          ErrorCode.PRECONDITION_FAILED,
          "%s: no watcher is waiting for a confirmation: run this as the watcher's user, with the same folder and destination"
              .formatted(PathNames.shown(source)));
    }
    try {
      Files.move(heldFile(historyFile), confirmedFile(historyFile), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw LocalErrors.writing(confirmedFile(historyFile), e);
    }
    session.printResult(
        Map.of("confirmed", count),
        "confirmed %s as missing: a watcher with --delete now deletes the stored copies"
            .formatted(Printable.count(count, "file")));
  }

  /// The files in the history that should still exist, and that the filter selects.
  List<String> expectedFiles() {
    return history.entries().entrySet().stream()
        .filter(entry -> entry.getValue().stage() != Stage.GONE)
        .map(Map.Entry::getKey)
        .filter(options.upload().filter()::accepts)
        .toList();
  }

  /// Holds all known files until they are seen again, so that none is deleted. This is for a folder
  /// that is missing or empty, perhaps because its drive is disconnected. Without the hold, a
  /// program could write one new file to the empty mount point. The folder would then look usable
  /// again, and all the stored files would be deleted as missing.
  void holdAll() {
    heldChanged |= held.addAll(expectedFiles());
  }

  /// Processes the result of a scan, and any confirmation from the user. An uploaded file that has
  /// disappeared is treated as follows:
  ///
  /// - If its drive is disconnected, it is held.
  /// - A temporary file becomes a *leftover*, whose stored copy may be cleaned up, unless an
  ///   ordinary file in the same folder disappeared with it. That suggests that someone cleared the
  ///   folder, rather than that the file's program finished.
  /// - A journal always becomes a leftover, even if it is also held.
  /// - Any other file is marked as gone in the history.
  ///
  /// @param gone the files that have been missing long enough to count as gone. The delay is the
  ///   same as the time for which a file must stay unchanged before it is uploaded
  void update(Collection<String> gone) {
    // Forget the files that have returned, and the leftovers that are no longer in the history.
    heldChanged |= held.removeIf(files::isPresent);
    confirmed.removeIf(files::isPresent);
    leftovers.removeIf(path -> files.contains(path) || history.get(path).isEmpty());
    cleanupFailures.keySet().retainAll(leftovers);
    deletionPending |= !gone.isEmpty();
    Drives drives = new Drives();
    // The folders from which a file other than a temporary file has disappeared.
    Set<String> clearedFolders =
        gone.stream()
            .filter(path -> !SpecialFileNames.isTemporary(path))
            .map(SpecialFileNames::folder)
            .collect(Collectors.toSet());
    for (String path : gone) {
      // Skip a file that was never uploaded, or whose absence can't be confirmed right now.
      if (history.get(path).isEmpty() || !Files.notExists(local(path), LinkOption.NOFOLLOW_LINKS)) {
        continue;
      }
      boolean journal = SpecialFileNames.databaseOf(path).isPresent();
      if (journal) {
        leftovers.add(path);
      }
      if (held.contains(path) || confirmed.contains(path)) {
        continue;
      }
      if (isOnMissingDrive(path, drives)) {
        heldChanged |= held.add(path);
      } else if (SpecialFileNames.isTemporary(path)
          && !clearedFolders.contains(SpecialFileNames.folder(path))) {
        leftovers.add(path);
      } else if (!journal) {
        markGone(path);
      }
    }
    if (Files.exists(confirmedFile)) {
      acceptConfirmation(drives);
    }
  }

  /// Releases the held paths that the user has confirmed, and deletes the confirmation file.
  private void acceptConfirmation(Drives drives) {
    for (String path : readPaths(confirmedFile)) {
      if (held.remove(path)) {
        confirmed.add(path);
        markGone(path);
      }
    }
    // Accept the folder's current drive, so that the watcher stops warning that it has changed.
    history.setProperty("drive", drives.driveOf(options.source()));
    heldChanged = true;
    deletionPending = true;
    try {
      Files.delete(confirmedFile);
    } catch (IOException e) {
      throw LocalErrors.writing(confirmedFile, e);
    }
  }

  private void markGone(String path) {
    history
        .get(path)
        .ifPresent(entry -> {
          if (entry.stage() == Stage.SENDING) {
            // The upload may not have succeeded, so the file must be uploaded again if it returns.
            history.remove(path);
          } else {
            history.put(path, entry.with(Stage.GONE, entry.remainingChecks()));
          }
        });
  }

  /// Whether the file's folder is no longer on the drive that held the file when it was uploaded,
  /// as happens when that drive is disconnected.
  private boolean isOnMissingDrive(String path, Drives drives) {
    return history
        .get(path)
        .filter(
            entry -> !entry.drive().equals(drives.driveOf(local(SpecialFileNames.folder(path)))))
        .isPresent();
  }

  private Path local(String path) {
    return PathNames.parse(options.source(), path);
  }

  /// Returns the *leftovers* (journals and temporary files that have disappeared locally) whose
  /// stored copies should be deleted now.
  ///
  /// @param folderEmpty whether the whole watched folder is empty. If so, a leftover isn't assumed
  ///   to have been removed by its program
  List<String> obsoleteLeftovers(boolean folderEmpty, long nowNanos) {
    List<String> obsolete = new ArrayList<>();
    for (String path : List.copyOf(leftovers)) {
      // Skip a journal whose database still has to be uploaded. Also skip a leftover whose cleanup
      // has failed, until it is time to retry.
      if (SpecialFileNames.databaseOf(path).filter(files::isWaiting).isPresent()
          || (cleanupFailures.containsKey(path) && nowNanos - cleanupRetryNanos < 0)) {
        continue;
      }
      // A leftover whose cleanup has failed was already found obsolete, and needs no new check.
      if (cleanupFailures.containsKey(path) || (!folderEmpty && wasRemovedByItsProgram(path))) {
        obsolete.add(path);
      } else if (SpecialFileNames.databaseOf(path).isEmpty()) {
        // This temporary file wasn't removed by its program, so treat it like an ordinary file.
        leftovers.remove(path);
        markGone(path);
      }
    }
    return obsolete;
  }

  /// Whether a journal or temporary file was removed by the program that wrote it, which makes its
  /// stored copy obsolete.
  ///
  /// The alternative is that someone deleted the files of a crashed run to free the disk. The
  /// stored journal is then still needed. That case is recognised by the database, which has either
  /// disappeared too or is older than its journal.
  private boolean wasRemovedByItsProgram(String path) {
    Optional<String> database = SpecialFileNames.databaseOf(path);
    Optional<Entry> journalEntry = history.get(path);
    if (journalEntry.isEmpty() || database.isEmpty()) {
      // For a temporary file that isn't a journal, it is enough that its folder still exists.
      return journalEntry.isPresent() && Files.isDirectory(local(SpecialFileNames.folder(path)));
    }
    // The database must still exist locally, and must not conflict with its stored copy. Its
    // uploaded version must also be at least as new as the journal, unless the journal holds no
    // data. That is true of an empty journal, and of SQLite's shared-memory index (`-shm`).
    boolean holdsNoData = journalEntry.get().sizeBytes() == 0 || path.endsWith("-shm");
    return database
            .filter(name -> files.isPresent(name) && !files.isInConflict(name))
            .flatMap(history::get)
            .filter(
                entry -> holdsNoData || !entry.modified().isBefore(journalEntry.get().modified()))
            .isPresent()
        && !isOnMissingDrive(path, new Drives());
  }

  /// Deletes the stored copies of the files that [#obsoleteLeftovers] returned. A stored copy that
  /// someone else has replaced is kept. If a deletion fails with a user error, such as a missing
  /// permission, the failure is recorded in `cleanupFailures` and retried later.
  void cleanUp(List<String> obsolete, Session session, TransferReport report, long nowNanos) {
    ObjectName target = options.target();
    for (String path : obsolete) {
      String key = target.path() + path;
      try {
        // Look up the stored file by listing its key as a prefix, and delete it only if it is still
        // the version that this watcher uploaded.
        session.files().list(ListRequest.all(target.bucket(), key).limitedTo(1)).entries().stream()
            .filter(listed -> listed.key().value().equals(key))
            .filter(listed ->
                history.get(path).filter(entry -> entry.matchesUpload(listed)).isPresent())
            .forEach(listed ->
                new Sync(session, options.upload(), /* delete= */ true)
                    .remove(target, listed, report));
        history.remove(path);
        heldChanged |= held.remove(path);
        leftovers.remove(path);
        cleanupFailures.remove(path);
      } catch (MillraceException e) {
        if (e.code().kind() != ErrorCode.Kind.USER || session.stop().requested()) {
          throw e;
        }
        cleanupRetryNanos = nowNanos + CLEANUP_RETRY_NANOS;
        cleanupFailures.put(
            path,
            "%s%s: this %s, but it could not be deleted (%s): delete it with 'millrace rm'"
                .formatted(
                    target,
                    path,
                    SpecialFileNames.databaseOf(path).isPresent()
                        ? "journal is obsolete and can corrupt its database after a download"
                        : "temporary file is obsolete",
                    e.getMessage()));
      }
    }
  }

  /// Returns a database in or below `folder` that must be uploaded before the stored copy of its
  /// journal can be deleted, if there is one.
  Optional<String> databaseWithLeftover(String folder) {
    return leftovers.stream()
        .filter(path -> path.startsWith(folder))
        .flatMap(path -> SpecialFileNames.databaseOf(path).stream())
        .filter(files::isWaiting)
        .findFirst();
  }

  Collection<String> cleanupFailures() {
    return cleanupFailures.values();
  }

  boolean isDeletionPending() {
    return deletionPending;
  }

  /// `--delete`: deletes the stored files that don't exist locally, or holds them.
  void delete(LocalTree tree, Session session, TransferReport report) {
    ObjectName target = options.target();
    Sync sync = new Sync(session, options.upload(), /* delete= */ true);
    // Divide the stored files into those that also exist locally (`present`), and those that don't
    // (`storedOnly`). Then narrow the latter down to the ones that may be deleted.
    List<Content> present = new ArrayList<>();
    Map<String, Listed> storedOnly = new HashMap<>();
    sync.compareStored(
        tree,
        target,
        listed -> present.add(new Content(listed)),
        listed -> storedOnly.put(listed.key().value().substring(target.path().length()), listed));
    // A path needs no hold if the file has returned or has no stored copy.
    heldChanged |= held.retainAll(storedOnly.keySet());
    // Spare the files that went missing too recently to count as gone, and those that are held.
    storedOnly.keySet().removeIf(path -> files.contains(path) || held.contains(path));
    holdSuspicious(storedOnly, present);
    storedOnly.keySet().removeAll(held);
    // Update the history first, so that a file that returns later is uploaded again even if the
    // watcher is killed right now. Leftovers stay in the history until their stored copies are
    // deleted. That is because a *marker file*, whose upload signals that a folder is complete,
    // must not be uploaded while an obsolete journal is still stored.
    storedOnly.keySet().stream().filter(path -> !leftovers.contains(path)).forEach(history::remove);
    var _ = history.save();
    try (Parallel parallel = new Parallel(session.stop())) {
      storedOnly
          .values()
          .forEach(listed ->
              parallel.start(/* sizeBytes= */ 0, () -> sync.remove(target, listed, report)));
      parallel.finish();
    }
    storedOnly.keySet().forEach(history::remove);
    // The confirmations are used up, except for files that were spared as too recently missing.
    confirmed.removeIf(path -> !files.contains(path));
    deletionPending = false;
  }

  /// Holds the missing files whose drive is disconnected. The other missing files count as
  /// *losses*, unless their content still exists under another name, which means that they were
  /// only renamed. All losses are held if there are too many of them, or if no file remains. A file
  /// that the user has confirmed is never held here.
  ///
  /// @param storedOnly the stored files that are missing locally, by path
  /// @param present the contents of the stored files that still exist locally
  private void holdSuspicious(Map<String, Listed> storedOnly, List<Content> present) {
    Drives drives = new Drives();
    Set<Content> stillPresentContents = new HashSet<>(present);
    List<String> losses = new ArrayList<>();
    storedOnly.forEach((path, listed) -> {
      if (confirmed.contains(path)) {
        return;
      }
      if (isOnMissingDrive(path, drives)) {
        heldChanged |= held.add(path);
      } else if (!stillPresentContents.contains(new Content(listed))) {
        losses.add(path);
      }
    });
    int limit =
        options.safeguards().maxDelete().orElse(Math.min(DEFAULT_MAX_DELETE, present.size()));
    if (losses.size() > limit || present.isEmpty()) {
      heldChanged |= held.addAll(losses);
    }
  }

  /// Saves the list of held files, and describes them if there are any.
  Optional<String> saveHeld() {
    if (heldChanged) {
      try {
        if (held.isEmpty()) {
          Files.deleteIfExists(heldFile);
        } else {
          UploadHistory.write(
              heldFile,
              held.stream()
                  .map(path -> UploadHistory.escape(path) + "\n")
                  .collect(Collectors.joining()));
        }
        heldChanged = false;
      } catch (IOException e) {
        return Optional.of(
            "files have disappeared and are kept in the store, but their list can't be saved: "
                + LocalErrors.writing(heldFile, e).getMessage());
      }
    }
    if (held.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "%s disappeared, including %s, and nothing was deleted: check the drive, or run 'millrace sync --confirm-missing \"%s\" \"%s\"' if this was intended. The full list is in %s"
            .formatted(
                Printable.count(held.size(), "file"),
                held.first(),
                PathNames.shown(options.source().toAbsolutePath()),
                options.target(),
                PathNames.shown(heldFile)));
  }
}
