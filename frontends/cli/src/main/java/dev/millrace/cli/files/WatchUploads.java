package dev.millrace.cli.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Limits;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.files.UploadHistory.Entry;
import dev.millrace.cli.files.UploadHistory.Stage;
import dev.millrace.cli.files.WatchedFiles.Due;
import dev.millrace.local.Drives;
import dev.millrace.local.FileDigest;
import dev.millrace.local.KeyOrder;
import dev.millrace.local.LocalFile;
import dev.millrace.local.PathNames;
import dev.millrace.model.Listed;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.sync.LocalFileComparison;
import dev.millrace.sync.Parallel;
import dev.millrace.sync.StoredListing;
import dev.millrace.sync.Uploads;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Uploads one batch of files for `sync --watch` (the *watcher*), over one connection. The files
/// are *due*: they have stopped changing, or need to be checked again.
///
/// Each file is compared with both the store and the [UploadHistory], the watcher's local record of
/// what it has uploaded. A file that is unchanged since its upload is therefore never sent again
/// just because someone removed or replaced the stored copy.
///
/// Comparing normally means hashing the file. With the option `byTime`, it can be enough to compare
/// its size, modification time and *change time* (ctime). A *distrusted* file is hashed even then,
/// because its content may have changed while its size and times stayed the same.
///
/// If the store rejects a file, for example because it exceeds a quota, the error is reported and
/// the other files continue. If the server or the network fails, the error is thrown. Transfers run
/// on several threads, but their results are recorded on the caller's thread.
final class WatchUploads {
  private static final int TAIL_BYTES = 4096;
  private static final int MAX_EARLIER_VERSIONS = 100;
  private static final long RECENT_MILLIS = Duration.ofDays(1).toMillis();

  /// Orders by modification time. Among equal times, files in subfolders precede their parents'.
  private static final Comparator<Due> OLDEST_FIRST =
      Comparator.comparing((Due due) -> due.file().modified())
          .thenComparingInt(due -> -SpecialFileNames.folder(due.path()).length());

  /// Receives notifications of activity, on any thread.
  interface Listener {
    void progressed();

    void uploaded();
  }

  private final Session session;
  private final FolderWatch.Options options;
  private final ObjectName target;

  /// The watcher's in-memory state of each file, which decides when the file is due again.
  private final WatchedFiles files;

  private final UploadHistory history;
  private final TransferReport report;
  private final Clock clock;
  private final Listener listener;
  private final FolderUpload upload;
  private final Drives drives = new Drives();

  /// The current stored version of each file in the batch, by its path within the watched folder.
  private final Map<String, Listed> stored = new HashMap<>();

  /// The versions in `stored` whose data the store has lost.
  private final Set<ObjectRef> lost = new HashSet<>();

  /// Updates to `files` and `history`, which aren't thread-safe. Transfers queue them here, and the
  /// caller's thread runs them.
  private final Queue<Runnable> results = new ConcurrentLinkedQueue<>();

  WatchUploads(
      Session session,
      FolderWatch.Options options,
      WatchedFiles files,
      UploadHistory history,
      TransferReport report,
      Clock clock,
      Listener listener) {
    this.session = session;
    this.options = options;
    this.target = options.target();
    this.files = files;
    this.history = history;
    this.report = report;
    this.clock = clock;
    this.listener = listener;
    this.upload =
        new FolderUpload(
            session,
            new Uploads(session.files(), session.stop(), /* requireAllCopies= */ false),
            report,
            options.upload());
  }

  /// Uploads files in parallel, oldest first. The newest file of each folder is the exception,
  /// because it may be a marker that tells readers that the folder is complete. It is uploaded only
  /// after all other files in that folder and its subfolders.
  void uploadInParallel(List<Due> batch) {
    lookUpStoredFiles(batch);
    List<Due> ordered = batch.stream().sorted(OLDEST_FIRST).toList();
    Map<String, Due> newest = new HashMap<>();
    ordered.forEach(due -> newest.put(SpecialFileNames.folder(due.path()), due));
    List<Due> last =
        newest.values().stream().sorted(Comparator.comparingLong(due -> -depth(due))).toList();
    try (Parallel parallel = new Parallel(session.stop())) {
      for (Due due : ordered) {
        if (!due.equals(newest.get(SpecialFileNames.folder(due.path())))) {
          start(due, parallel);
        }
      }
      // Upload each folder's newest file, deepest folders first, and finish each level before
      // starting the one above it.
      long depth = -1;
      for (Due due : last) {
        if (depth(due) != depth) {
          parallel.awaitRunning();
          depth = depth(due);
        }
        start(due, parallel);
      }
      parallel.finish();
    } finally {
      recordResults();
    }
  }

  /// Uploads the files one at a time, skipping those that aren't `ready` when their turn comes. The
  /// files are ordered by how many of their uploads in a row have ended with a server failure
  /// (`outages`), fewest first, and then oldest first.
  void uploadInSequence(List<Due> batch, Predicate<Due> ready) {
    lookUpStoredFiles(batch);
    for (Due due :
        batch.stream()
            .sorted(Comparator.comparingInt(Due::outages).thenComparing(OLDEST_FIRST))
            .toList()) {
      try {
        if (ready.test(due)) {
          new Transfer(due).run();
        }
      } finally {
        recordResults();
      }
    }
  }

  private static long depth(Due due) {
    return due.path().chars().filter(c -> c == '/').count();
  }

  private void start(Due due, Parallel parallel) {
    parallel.start(due.file().sizeBytes(), new Transfer(due)::run);
    recordResults();
  }

  private void recordResults() {
    for (Runnable result = results.poll(); result != null; result = results.poll()) {
      result.run();
    }
  }

  /// Fills `stored` with the current stored version of each file in the batch, and `lost` with
  /// those versions whose data the store has lost. It lists the deepest folder that contains the
  /// whole batch.
  private void lookUpStoredFiles(List<Due> batch) {
    resetIfBucketReplaced();
    // Remember the watched folder's drive, so that the watcher can notice if it is disconnected.
    history.setProperty("drive", drives.driveOf(options.source()));
    TreeSet<String> paths = new TreeSet<>(KeyOrder::compare);
    batch.forEach(due -> paths.add(due.path()));
    // Go up from the first path's folder until it contains the last path, and so all the others.
    String folder = SpecialFileNames.folder(paths.first());
    while (!paths.last().startsWith(folder)) {
      folder = SpecialFileNames.folder(folder.substring(0, folder.length() - 1));
    }
    String prefix = target.path() + folder;
    // If the folder's name is too long to be the prefix of a key, list the whole target instead.
    StoredListing listing =
        StoredListing.all(
            session.files(),
            target.bucket(),
            prefix.getBytes(UTF_8).length < Limits.KEY_BYTES ? prefix : target.path());
    List<ObjectRef> versions = new ArrayList<>();
    while (listing.hasNext()) {
      Listed listed = listing.next().listed().orElseThrow();
      String path = listed.key().value().substring(target.path().length());
      if (paths.contains(path)) {
        stored.put(path, listed);
        versions.add(listed.in(target.bucket()));
      } else if (paths.higher(path) == null) {
        // The listing has passed the batch's last file.
        break;
      }
    }
    for (int from = 0; from < versions.size(); from += Limits.PAGE_ENTRIES) {
      int to = Math.min(versions.size(), from + Limits.PAGE_ENTRIES);
      lost.addAll(session.files().lost(versions.subList(from, to)));
    }
  }

  /// Clears the history if the bucket has been replaced by a new one with the same name, perhaps on
  /// another server. That bucket must receive all files again.
  private void resetIfBucketReplaced() {
    session.files().buckets().stream()
        .filter(bucket -> bucket.name().equals(target.bucket()))
        .map(bucket -> Long.toString(bucket.createdMillis()))
        .forEach(created -> {
          if (history
              .property("bucket")
              .filter(recorded -> !recorded.equals(created))
              .isPresent()) {
            history.clear();
            files.compareAllAgain();
          }
          history.setProperty("bucket", created);
        });
  }

  /// The work for one file. It is created on the caller's thread, and may run on another.
  private final class Transfer {
    private final Due due;
    private final String path;
    private final LocalFile file;
    private final String drive;
    private final Optional<Entry> historyEntry;

    /// The file's current version in the store, if it has one.
    private final Optional<Listed> current;

    /// The file's size and tail checksum at its last upload, used to recognize an append.
    private final Optional<WatchedFiles.Growth> growth;

    /// The local file's MD5, or null until it is first needed.
    private @Nullable String md5;

    Transfer(Due due) {
      this.due = due;
      this.path = due.path();
      this.file = due.file();
      this.drive = drives.driveOf(PathNames.parse(options.source(), SpecialFileNames.folder(path)));
      this.historyEntry = history.get(path);
      this.current = Optional.ofNullable(stored.get(path));
      this.growth = files.growth(path);
      if (SpecialFileNames.isTemporary(path)
          && historyEntry.filter(entry -> entry.matchesLocalFile(file)).isEmpty()) {
        // A temporary file, such as a database journal, is recorded in the history before it is
        // sent. Its stored copy must be cleaned up later, even if the response to this upload is
        // lost. The entry keeps the stored version's ETag only if the watcher uploaded that one.
        String etag =
            current
                .filter(
                    listed -> historyEntry.isPresent() && historyEntry.get().matchesUpload(listed))
                .map(Listed::etag)
                .orElse("");
        history.put(path, entry(Stage.SENDING, etag, /* remainingChecks= */ 0));
        var _ = history.save();
      }
    }

    void run() {
      try {
        compareAndStore(new ObjectKey(target.path() + path));
        listener.progressed();
      } catch (MillraceException e) {
        if (session.stop().requested()) {
          throw e;
        }
        // A `USER` error concerns only this file. Any other is a failure of the server or network.
        if (e.code().kind() != ErrorCode.Kind.USER) {
          results.add(() -> files.recordOutage(path, clock.nanoTime()));
          throw e;
        }
        failed(
            new MillraceException(e.code(), PathNames.shown(file.path()) + ": " + e.getMessage()));
      }
    }

    /// Uploads the file, except in two cases.
    ///
    /// If the store already has the same content and attributes, the file is recorded as stored.
    /// Its `remainingChecks` are the number of times that it will be read again later, to verify
    /// that it hasn't changed.
    ///
    /// If this content was uploaded before, and someone has since removed or replaced the stored
    /// copy, a conflict is reported. A stored copy whose data has been lost is not a conflict, and
    /// is always uploaded again.
    private void compareAndStore(ObjectKey key) {
      // The stored version, unless its data is lost.
      Optional<Listed> readable =
          current.filter(listed -> !lost.contains(listed.in(target.bucket())));
      // The history entry, if the local file hasn't changed since.
      Optional<Entry> unchanged = historyEntry.filter(this::isUnchangedSince);
      // The readable version, if it has the local file's content. For an unchanged file, the
      // history entry can answer that.
      Optional<Listed> same =
          readable.filter(listed ->
              unchanged
                  .map(entry -> entry.matchesUpload(listed))
                  .orElseGet(() -> hasSameBytes(listed)));
      if (same.isPresent() && FolderUpload.hasAttributes(same.get(), file)) {
        // An unchanged file keeps its count of checks, and one that has changed or is distrusted
        // starts again. A file that isn't in the history is checked once if it was stored within
        // the last day, and otherwise not at all.
        boolean recent = clock.currentMillis() - same.get().storedMillis() < RECENT_MILLIS;
        int remainingChecks =
            unchanged
                .map(Entry::remainingChecks)
                .orElse(
                    historyEntry.isPresent() || due.distrusted()
                        ? WatchedFiles.VERIFICATIONS
                        : recent ? 1 : 0);
        results.add(() -> stored(same.get().etag(), remainingChecks));
        return;
      }
      // The stored copy is missing or different, and not because its data was lost.
      if (same.isEmpty() && readable.equals(current)) {
        Optional<String> uploadedBefore = unchanged.map(Entry::etag).or(() -> earlierVersion(key));
        if (uploadedBefore.isPresent()) {
          results.add(() -> conflict(uploadedBefore.get()));
          return;
        }
      }
      // If `same` is present, only the attributes differ, and the bytes needn't be sent again.
      switch (upload.store(file, target.bucket(), key, same, _ -> listener.progressed())) {
        case Uploads.Sent.Refused refused -> failed(refused.why());
        case Uploads.Sent.Stored sent -> uploaded(sent.version().etag());
      }
    }

    /// Whether the local file still has the content that a history entry describes. Its size and
    /// modification time must match. So must its hash, unless the times can be trusted, the change
    /// time matches too, and the file has no `remainingChecks`.
    private boolean isUnchangedSince(Entry entry) {
      boolean trusted =
          options.upload().byTime()
              && !due.distrusted()
              && entry.remainingChecks() == 0
              && entry.changeNanos() == due.changeNanos();
      return entry.matchesLocalFile(file) && (trusted || hasDigest(entry.etag()));
    }

    /// Whether the stored file has the same content as the local one. The file is normally hashed.
    /// If the times can be trusted, equal size and modification time are enough for a file that
    /// isn't in the history and last changed before the version was stored. At worst, a wrong clock
    /// causes an unnecessary hash.
    private boolean hasSameBytes(Listed listed) {
      boolean trusted =
          options.upload().byTime()
              && historyEntry.isEmpty()
              && !due.distrusted()
              && TimeUnit.NANOSECONDS.toMillis(due.changeNanos()) < listed.storedMillis();
      return LocalFileComparison.sameSizeAndKind(file, listed)
          && ((trusted && LocalFileComparison.sameTime(file, listed)) || hasDigest(listed.etag()));
    }

    /// Returns the ETag of an earlier stored version that has this file's modification time and
    /// content. This is only looked up for a file that isn't in the history. Such a version shows
    /// that the file was uploaded before, and that someone then replaced it.
    private Optional<String> earlierVersion(ObjectKey key) {
      if (historyEntry.isPresent() || current.isEmpty() || due.distrusted()) {
        return Optional.empty();
      }
      return session
          .files()
          .versions(target.bucket(), key, Optional.empty(), MAX_EARLIER_VERSIONS)
          .entries()
          .stream()
          .filter(version ->
              version instanceof ObjectInfo info
                  && info.sizeBytes() == file.sizeBytes()
                  && info.file().modified().equals(Optional.of(file.modified().toInstant()))
                  && hasDigest(info.etag()))
          .findFirst()
          .map(version -> ((ObjectInfo) version).etag());
    }

    /// Whether the local file's MD5 equals this ETag. Fails if the file can't be read, because a
    /// guess could overwrite someone's correction of the stored copy.
    private boolean hasDigest(String etag) {
      if (md5 == null) {
        try {
          md5 = FileDigest.md5(file, session.stop(), listener::progressed);
        } catch (MillraceException e) {
          session.stop().check();
          throw new MillraceException(
              ErrorCode.INPUT_CHANGED, "it could not be compared: " + e.getMessage(), e);
        }
      }
      return md5.equals(etag);
    }

    /// Records a successful upload, and whether the file was only appended to since the last one.
    private void uploaded(String etag) {
      listener.uploaded();
      long tail = tailChecksum(file.sizeBytes());
      boolean appended =
          growth
              .filter(before ->
                  before.sizeBytes() < file.sizeBytes()
                      && tailChecksum(before.sizeBytes()) == before.tailChecksum())
              .isPresent();
      results.add(() -> {
        files.recordUpload(path, tail, appended, clock.nanoTime());
        stored(etag, WatchedFiles.VERIFICATIONS);
        var _ = history.save(); // The watcher reports a failure at the end of its step.
      });
    }

    /// Returns a checksum of the bytes just before offset `end`. If the bytes before the file's old
    /// end still have their old checksum, the file was appended to rather than rewritten.
    private long tailChecksum(long end) {
      CRC32C checksum = new CRC32C();
      if (file.regular()) {
        try (InputStream in = Files.newInputStream(file.path())) {
          int length = (int) Math.min(end, TAIL_BYTES);
          in.skipNBytes(end - length);
          checksum.update(in.readNBytes(length));
        } catch (IOException _) {
          // The file has changed again, which the next scan notices.
        }
      }
      return checksum.getValue();
    }

    private void stored(String etag, int remainingChecks) {
      history.put(path, entry(Stage.STORED, etag, remainingChecks));
      files.recordStored(path, remainingChecks, clock.nanoTime());
    }

    /// Records that someone replaced or removed the stored copy, and tells the user once.
    ///
    /// @param etag the ETag of the earlier upload, which has the local file's content
    private void conflict(String etag) {
      history.put(path, entry(Stage.STORED, etag, /* remainingChecks= */ 0));
      // With --delete, deleting the local file would also delete the replacement.
      String remedy =
          options.delete() && current.isPresent()
              ? "overwrite the local file with 'millrace get'"
              : "delete the local file";
      String why =
          "%s: not uploaded again, because its stored copy was %s: to accept that change, %s; to undo it, upload the local file with 'millrace put'"
              .formatted(
                  PathNames.shown(file.path()),
                  current.isPresent() ? "replaced" : "removed",
                  remedy);
      if (!files.isInConflict(path)) {
        session.printNotice(why);
      }
      files.recordConflict(path, why, clock.nanoTime());
    }

    private void failed(MillraceException error) {
      report.failed(error);
      results.add(
          () -> files.recordFailure(path, String.valueOf(error.getMessage()), clock.nanoTime()));
    }

    private Entry entry(Stage stage, String etag, int remainingChecks) {
      return new Entry(
          stage,
          file.sizeBytes(),
          file.modified().toInstant(),
          due.changeNanos(),
          etag,
          remainingChecks,
          drive);
    }
  }
}
