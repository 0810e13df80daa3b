package dev.millrace.cli.files;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.LruMap;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.files.WatchedFiles.Due;
import dev.millrace.cli.show.Printable;
import dev.millrace.local.Drives;
import dev.millrace.local.FileDigest;
import dev.millrace.local.LocalTree;
import dev.millrace.local.PathNames;
import dev.millrace.local.SymlinkMode;
import dev.millrace.model.KeyFilter;
import dev.millrace.sync.StoredListing;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Implements `sync --watch`, which uploads each file in a folder once it has stopped changing,
/// such as the output of a lab instrument. The *settle time* is how long a file must stay
/// unchanged. Only [#status] is thread-safe.
///
/// The folder is polled, because change notifications miss what other machines write to a network
/// share. This class opens the store only at the start and when there is work, so an idle watcher
/// doesn't lock a local data directory. A server gets only the check-ins of [WatchReporter].
///
/// Two kinds of file are special. A *marker* is a file that an instrument writes to signal that its
/// run is complete. A *journal* is a temporary file that accompanies a database, such as SQLite's
/// `-wal` file. Other temporary files, such as `x.tmp`, are cleaned up as journals are.
///
/// Each [#step] scans the folder ([WatchedFiles]), verifies recent uploads, uploads ordinary files
/// ([WatchUploads]), deletes the stored copies of vanished journals ([MissingFiles]), and only then
/// uploads markers. Because markers go last, an automation rule can treat a stored marker as proof
/// of a complete run. The [UploadHistory] remembers what was stored across restarts.
///
/// With `--delete`, a file that disappears locally is also deleted from the store. If that may be
/// an accident, as when a drive is disconnected, the file is *held*: its stored copy is not deleted
/// until someone confirms it.
final class FolderWatch {
  private static final Duration MAX_SCAN_PAUSE = Duration.ofSeconds(5);
  private static final Duration MAX_OUTAGE_PAUSE = Duration.ofSeconds(30);
  private static final Duration STOP_CHECK_INTERVAL = Duration.ofMillis(250);

  /// The pause after a scan is at least this many times the scan's duration, so that scanning a
  /// large folder takes at most a tenth of the time.
  private static final int PAUSE_PER_SCAN_TIME = 9;

  /// The maximum number of files that one step uploads. Further files wait for the next scan.
  private static final int MAX_BATCH_FILES = 50_000;

  /// The maximum amount of data that one step verifies. Further verification waits for the next
  /// step, so that it doesn't delay uploads for long.
  private static final long MAX_VERIFY_BYTES = ByteUnits.GIB;

  /// The options of `sync --watch`.
  ///
  /// @param delete whether to delete the stored copies of files that have disappeared locally
  /// @param settle how long a file must stay unchanged before it is uploaded
  record Options(
      Path source,
      SymlinkMode links,
      ObjectName target,
      FolderUpload.Settings upload,
      boolean delete,
      Duration settle,
      Safeguards safeguards) {}

  /// The options that protect against incomplete runs and accidental deletions.
  ///
  /// @param markers matches additional names of marker files, or is [KeyFilter#ALL] if there are
  ///   none
  /// @param maxDelete how many files may be deleted at once without confirmation, or empty for the
  ///   default
  record Safeguards(KeyFilter markers, Optional<Integer> maxDelete) {
    static final Safeguards DEFAULT = new Safeguards(KeyFilter.ALL, Optional.empty());
  }

  /// What one scan has found: the files that are `due` for upload, the uploaded files to read again
  /// (`toVerify`), and the paths that have been missing for the settle time (`gone`).
  private static final class Scan {
    final List<LocalTree.Found.File> due = new ArrayList<>();
    final List<LocalTree.Found.File> toVerify = new ArrayList<>();
    final Set<String> foldersWithErrors = new HashSet<>();
    final List<String> gone = new ArrayList<>();
    long verifyBytes;
    boolean empty = true;
  }

  private final Session session;
  private final Options options;
  private final Clock clock;
  private final WatchedFiles files;
  private final UploadHistory history;
  private final MissingFiles missingFiles;
  private final boolean startedWithCluster;

  /// The problems of the previous and the current step. One that persists is printed only once.
  private Set<String> earlierProblems = Set.of();

  private Set<String> problems = new LinkedHashSet<>();

  /// The skipped entries that have been mentioned. They need no attention, so they aren't problems.
  private final LruMap<Path, String> skipped = new LruMap<>(MAX_BATCH_FILES);

  /// The pause after a failed step (an *outage*). It grows with each consecutive failure.
  private Duration outagePause = Duration.ZERO;

  private Duration scanTime = Duration.ZERO;
  private OptionalLong firstScanNanos = OptionalLong.empty();

  /// Whether the settle time (how long a file must stay unchanged) has passed since the first scan.
  private boolean settleTimeElapsed;

  private final Instant started;
  private volatile Optional<Instant> lastScan = Optional.empty();
  private volatile Optional<Instant> lastUpload = Optional.empty();
  private volatile Instant lastProgress;
  private volatile Optional<WatchStatus.Waiting> oldestWaiting = Optional.empty();
  private volatile List<String> currentProblems = List.of();

  private final WatchUploads.Listener activity =
      new WatchUploads.Listener() {
        @Override
        public void progressed() {
          lastProgress = now();
        }

        @Override
        public void uploaded() {
          lastUpload = Optional.of(now());
        }
      };

  FolderWatch(Session session, Options options, Clock clock) {
    this.session = session;
    this.options = options;
    this.clock = clock;
    this.files = new WatchedFiles(options.settle(), options.safeguards().markers());
    Path historyFile = UploadHistory.location(session.home(), options.source(), options.target());
    this.history = new UploadHistory(historyFile);
    this.missingFiles = new MissingFiles(options, files, history, historyFile);
    this.startedWithCluster = session.access().leadsToCluster(session.home());
    this.started = now();
    this.lastProgress = started;
  }

  /// Returns the watcher's current state without blocking, even while a scan hangs.
  WatchStatus status() {
    return new WatchStatus(
        options.source(),
        options.target(),
        started,
        lastScan,
        lastUpload,
        lastProgress,
        oldestWaiting,
        currentProblems);
  }

  private Instant now() {
    return Instant.ofEpochMilli(clock.currentMillis());
  }

  /// Runs until it is interrupted. A wrong folder, bucket or login ends the command only if it is
  /// detected at the start. Later failures are reported and retried.
  void run() {
    checkArguments();
    session.printNotice(
        "watching %s: files are uploaded to %s when they stop changing; press Ctrl-C to stop"
            .formatted(PathNames.shown(options.source()), options.target()));
    while (true) {
      Duration pause = step();
      long start = clock.nanoTime();
      while (clock.nanoTime() - start < pause.toNanos()) {
        session.stop().pause(STOP_CHECK_INTERVAL);
      }
    }
  }

  /// Fails at the start if the user has made a mistake, such as naming a missing folder or bucket.
  /// If the store is merely unavailable or in use by another process, this only warns.
  private void checkArguments() {
    Sync.requireFolder(options.source());
    var _ = scan();
    try (Session attempt = connect()) {
      var _ =
          StoredListing.all(attempt.files(), options.target().bucket(), options.target().path());
    } catch (MillraceException e) {
      if (e.code().kind() == ErrorCode.Kind.USER && e.code() != ErrorCode.HOME_IN_USE) {
        throw e;
      }
      warnOfOutage(e);
    }
  }

  /// Scans the folder once and does what is due. Returns the time to wait before the next step.
  Duration step() {
    earlierProblems = problems;
    problems = new LinkedHashSet<>();
    Duration pause = Collections.min(List.of(options.settle().dividedBy(2), MAX_SCAN_PAUSE));
    try {
      Scan scan = scan();
      missingFiles.update(scan.gone);
      scan.toVerify.forEach(this::verify);
      transfer(scan);
      if (options.delete() && settleTimeElapsed && missingFiles.isDeletionPending()) {
        delete(scan);
      }
      outagePause = Duration.ZERO;
    } catch (MillraceException e) {
      // Retry, unless the user has stopped the command or its standard output has failed.
      session.stop().check();
      if (session.out().failure().isPresent()) {
        throw e;
      }
      warnOfOutage(e);
      outagePause = Collections.min(List.of(outagePause.plus(pause), MAX_OUTAGE_PAUSE));
    } finally {
      history.save().ifPresent(this::warn);
      missingFiles.saveHeld().ifPresent(this::warn);
    }
    publishStatus();
    return Collections.max(List.of(pause, outagePause, scanTime.multipliedBy(PAUSE_PER_SCAN_TIME)));
  }

  private void publishStatus() {
    missingFiles.cleanupFailures().forEach(this::warn);
    for (String path : files.unsettled()) {
      warn(
          path
              + ": not uploaded yet, because it keeps changing: it is uploaded when it stops, or you can skip it with --exclude");
    }
    // Upload failures and conflicts were printed when they happened, so they are only added to the
    // status here.
    currentProblems =
        Stream.of(problems, summary(files.failures()), summary(files.conflicts()))
            .flatMap(Collection::stream)
            .toList();
    lastProgress = now();
    lastScan = Optional.of(now());
    oldestWaiting = files.oldestWaiting(clock.nanoTime(), now());
  }

  private static List<String> summary(List<String> similar) {
    return similar.size() <= 1
        ? similar
        : List.of(Printable.count(similar.size(), "file") + ", including " + similar.getFirst());
  }

  private Scan scan() {
    long start = clock.nanoTime();
    if (options.delete() && !Files.isDirectory(options.source())) {
      missingFiles.holdAll();
    }
    LocalTree tree = tree();
    Scan scan = new Scan();
    files.beginScan(start);
    while (tree.hasNext()) {
      session.stop().check();
      switch (tree.next()) {
        case LocalTree.Found.File found -> observe(found, scan);
        case LocalTree.Found.Skipped entry -> skip(entry.path(), entry.why());
        case LocalTree.Found.Reserved reserved -> skip(reserved.path(), reserved.why());
        case LocalTree.Found.Failed failed -> {
          scan.foldersWithErrors.add(tree.currentFolder());
          warn(String.valueOf(failed.error().getMessage()));
        }
      }
    }
    long end = clock.nanoTime();
    scan.gone.addAll(files.endScan(end));
    // `step` derives the next pause from `scanTime`. Cap it, so that a scan that hung or spanned a
    // system suspend doesn't cause a very long pause.
    scanTime = Collections.min(List.of(Duration.ofNanos(end - start), MAX_OUTAGE_PAUSE));
    // Suspect a disconnected drive if the folder is empty, or if the first scan after a start finds
    // none of the files that were uploaded earlier.
    if (options.delete()
        && (scan.empty
            || (firstScanNanos.isEmpty()
                && missingFiles.expectedFiles().stream().noneMatch(files::isPresent)))) {
      missingFiles.holdAll();
    }
    if (scan.empty) {
      checkDrive();
    }
    if (firstScanNanos.isEmpty()) {
      firstScanNanos = OptionalLong.of(end);
    } else if (!settleTimeElapsed
        && start - firstScanNanos.getAsLong() >= options.settle().toNanos()) {
      settleTimeElapsed = true;
      // Add the files that disappeared while the watcher wasn't running. No scan has seen them, so
      // only the upload history knows about them.
      missingFiles.expectedFiles().stream()
          .filter(path -> !files.contains(path))
          .forEach(scan.gone::add);
    }
    return scan;
  }

  private void observe(LocalTree.Found.File found, Scan scan) {
    scan.empty = false;
    switch (files.observe(found.key(), found.file(), clock.nanoTime())) {
      case NONE -> {}
      case UPLOAD -> {
        if (scan.due.size() < MAX_BATCH_FILES) {
          scan.due.add(found);
        }
      }
      case VERIFY -> {
        if (scan.verifyBytes < MAX_VERIFY_BYTES && scan.toVerify.size() < MAX_BATCH_FILES) {
          scan.verifyBytes += found.file().sizeBytes();
          scan.toVerify.add(found);
        }
      }
      // A marker for this file's folder is about to be uploaded, so the limits don't apply.
      case VERIFY_NOW -> scan.toVerify.add(found);
    }
  }

  /// Warns if the empty folder isn't on the drive that the upload history has recorded for it.
  private void checkDrive() {
    history
        .property("drive")
        .filter(drive -> !drive.equals(new Drives().driveOf(options.source())))
        .ifPresent(drive ->
            warn(
                "%s is empty and no longer on its drive (%s): reconnect the drive"
                    .formatted(PathNames.shown(options.source()), drive)));
  }

  /// Reads an uploaded file again, because a program that writes through a memory mapping can
  /// change a file without changing any of its times. A file that can't be read is left to the
  /// upload, which reports the problem.
  ///
  /// The upload history records how many more times each file must be checked. If the file still
  /// matches its upload, that number goes down by one. Otherwise the file is *distrusted*: it
  /// counts as changed, although its times are the same.
  private void verify(LocalTree.Found.File found) {
    Optional<UploadHistory.Entry> historyEntry = history.get(found.key());
    try {
      String md5 = FileDigest.md5(found.file(), session.stop(), activity::progressed);
      if (historyEntry.isPresent() && historyEntry.get().etag().equals(md5)) {
        int checks = Math.max(0, historyEntry.get().remainingChecks() - 1);
        history.put(found.key(), historyEntry.get().with(UploadHistory.Stage.STORED, checks));
        files.recordStored(found.key(), checks, clock.nanoTime());
        return;
      }
    } catch (MillraceException _) {
      session.stop().check();
    }
    files.distrust(found.key(), clock.nanoTime());
  }

  /// Uploads the files that are due. Two kinds of file are uploaded last: markers, and files whose
  /// previous upload ended in a server failure (an "outage"), in case the file caused that failure.
  private void transfer(Scan scan) {
    List<Due> ordinary = new ArrayList<>();
    List<Due> uploadedLast = new ArrayList<>();
    for (LocalTree.Found.File found : scan.due) {
      Due due = files.due(found.key(), found.file());
      (due.outages() > 0 || files.isWaitingMarker(due.path()) ? uploadedLast : ordinary).add(due);
    }
    if (!ordinary.isEmpty()) {
      upload(uploads -> uploads.uploadInParallel(ordinary));
    }
    // *Leftovers* are journals and temporary files that are gone locally, but are still stored.
    List<String> obsolete = missingFiles.obsoleteLeftovers(scan.empty, clock.nanoTime());
    if (!obsolete.isEmpty()) {
      withStore(
          (attempt, report) -> missingFiles.cleanUp(obsolete, attempt, report, clock.nanoTime()));
    }
    if (uploadedLast.stream().anyMatch(due -> isReady(due, scan))) {
      upload(uploads -> uploads.uploadInSequence(uploadedLast, due -> isReady(due, scan)));
    }
  }

  /// Whether a file may be uploaded now. Only a marker has to wait: the other files of its run must
  /// be stored first, and their obsolete journals deleted.
  private boolean isReady(Due due, Scan scan) {
    String path = due.path();
    if (!files.isWaitingMarker(path)) {
      return true;
    }
    String folder = SpecialFileNames.folder(path);
    Optional<String> blocker =
        files
            .fileBlockingMarker(path)
            .or(() -> missingFiles.databaseWithLeftover(folder))
            .or(() ->
                scan.foldersWithErrors.stream()
                    .filter(failed -> failed.startsWith(folder))
                    .findAny()
                    .map(failed -> "an unreadable entry in ./" + failed));
    if (blocker.isPresent() && files.isOverdue(path)) {
      warn(
          "%s: this marker is waiting for %s: fix that file, or skip it with --exclude"
              .formatted(path, blocker.get()));
    }
    // Hold markers back after a restart, because journals that disappeared in the meantime are only
    // noticed after the settle time.
    return settleTimeElapsed && blocker.isEmpty();
  }

  private void upload(Consumer<WatchUploads> work) {
    withStore((attempt, report) ->
        work.accept(new WatchUploads(attempt, options, files, history, report, clock, activity)));
  }

  /// Deletes the stored copies of missing files, but only if the whole folder has been read and
  /// uploaded. A full batch means that more files may still be waiting for upload.
  private void delete(Scan scan) {
    if (!scan.foldersWithErrors.isEmpty()
        || scan.due.size() == MAX_BATCH_FILES
        || !files.failures().isEmpty()) {
      warn("nothing is deleted until all files have been read and uploaded");
    } else {
      withStore((attempt, report) -> missingFiles.delete(tree(), attempt, report));
    }
  }

  private void withStore(BiConsumer<Session, TransferReport> work) {
    try (Session attempt = connect();
        TransferReport report = TransferReport.ofWatch(attempt)) {
      work.accept(attempt, report);
    }
  }

  /// Opens the store for one piece of work. Fails if the watcher started with a cluster and the
  /// user has since logged out of it.
  private Session connect() {
    if (startedWithCluster && !session.access().leadsToCluster(session.home())) {
      throw new MillraceException(
          ErrorCode.UNAUTHENTICATED, "sync: you have logged out: run 'millrace login' again");
    }
    return session.newAttempt();
  }

  private LocalTree tree() {
    return new LocalTree(
        options.source(),
        session.home(),
        options.links(),
        options.upload().filter(),
        /* filterPrefix= */ "");
  }

  private void skip(Path path, String why) {
    if (!why.equals(LocalTree.EMPTY_FOLDER) && skipped.get(path).isEmpty()) {
      session.printNotice(PathNames.shown(path) + ": " + why + ": skipped");
      skipped.put(path, why);
    }
  }

  private void warnOfOutage(MillraceException cause) {
    warn(cause.getMessage() + " (retrying automatically)");
  }

  private void warn(String problem) {
    if (problems.add(problem) && !earlierProblems.contains(problem)) {
      session.printNotice(problem);
    }
  }
}
