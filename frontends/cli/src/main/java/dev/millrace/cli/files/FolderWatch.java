package dev.millrace.cli.files;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.StoredListing;
import dev.millrace.cli.local.LocalTree;
import dev.millrace.cli.local.PathNames;
import dev.millrace.cli.local.SymlinkMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// `sync --watch`: uploads each file in a folder once it has stopped changing. Only [#status] is
/// thread-safe.
///
/// The folder is polled, because change notifications miss what other machines write to a network
/// share. The store is opened only when there is work, so an idle watcher neither loads the server
/// nor locks a local home. No state is saved: after a restart, each file is compared with the
/// store.
final class FolderWatch {
  private static final Duration MAX_SCAN_PAUSE = Duration.ofSeconds(5);
  private static final Duration MAX_OUTAGE_PAUSE = Duration.ofSeconds(30);
  private static final Duration STOP_CHECK = Duration.ofMillis(250);

  /// A large folder is scanned less often, so that scans take at most a tenth of the time.
  private static final int PAUSE_PER_SCAN_TIME = 9;

  /// Further files wait for the next scan.
  private static final int MAX_BATCH_FILES = 50_000;

  /// @param settle how long a file must stay unchanged before it is uploaded
  record Options(
      Path source,
      SymlinkMode links,
      ObjectName target,
      FolderUpload.Settings upload,
      boolean delete,
      Duration settle) {}

  /// @param due in key order
  /// @param complete whether everything was readable, and all due files fit in the batch
  private record Scan(List<LocalTree.Found.File> due, boolean complete, boolean empty) {}

  private final Session session;
  private final Options options;
  private final Clock clock;
  private final WatchedFiles files;
  private final boolean remote;

  /// The problems of the previous and the current step. One that persists is printed only once.
  private Set<String> earlierProblems = Set.of();

  private Set<String> problems = new HashSet<>();

  private Duration outagePause = Duration.ZERO;
  private Duration scanTime = Duration.ZERO;
  private OptionalLong firstScanNanos = OptionalLong.empty();
  private boolean removalPending = true;

  private final Instant started;
  private volatile Optional<Instant> lastScan = Optional.empty();
  private volatile Optional<Instant> lastUpload = Optional.empty();
  private volatile Instant lastProgress;
  private volatile Optional<WatchStatus.Waiting> oldestWaiting = Optional.empty();
  private volatile List<String> currentProblems = List.of();

  FolderWatch(Session session, Options options, Clock clock) {
    this.session = session;
    this.options = options;
    this.clock = clock;
    this.files = new WatchedFiles(options.settle());
    this.remote = session.access().leadsToCluster(session.home());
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

  /// Runs until it is interrupted. A wrong folder, bucket or login is an error only at the start.
  void run() {
    checkArguments();
    session.remark(
        "watching %s: files are uploaded to %s when they stop changing; press Ctrl-C to stop"
            .formatted(PathNames.shown(options.source()), options.target()));
    while (true) {
      Duration pause = step();
      long start = clock.nanoTime();
      while (clock.nanoTime() - start < pause.toNanos()) {
        session.stop().pause(STOP_CHECK);
      }
    }
  }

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
    problems = new HashSet<>();
    Duration pause = Collections.min(List.of(options.settle().dividedBy(2), MAX_SCAN_PAUSE));
    try {
      long start = clock.nanoTime();
      Scan scan = scan();
      if (!scan.empty() && files.hasVanished()) {
        warn(
            "the files that disappeared when the folder became empty are kept in the store, because its drive may be disconnected: check the drive, since restarting with --delete will delete them");
      }
      if (!scan.due().isEmpty()) {
        upload(scan.due());
      }
      if (options.delete()
          && removalPending
          && start - firstScanNanos.orElseThrow() >= options.settle().toNanos()) {
        remove(scan);
      }
      outagePause = Duration.ZERO;
    } catch (MillraceException e) {
      session.stop().check();
      if (session.out().failure().isPresent()) {
        throw e;
      }
      warnOfOutage(e);
      outagePause = Collections.min(List.of(outagePause.plus(pause), MAX_OUTAGE_PAUSE));
    }
    lastProgress = now();
    lastScan = Optional.of(now());
    oldestWaiting = files.oldestWaiting(clock.nanoTime(), now());
    currentProblems = problems.stream().sorted().toList();
    return Collections.max(List.of(pause, outagePause, scanTime.multipliedBy(PAUSE_PER_SCAN_TIME)));
  }

  private Scan scan() {
    long start = clock.nanoTime();
    if (options.delete() && !Files.isDirectory(options.source())) {
      files.markAllVanished();
    }
    LocalTree tree = tree();
    List<LocalTree.Found.File> due = new ArrayList<>();
    boolean complete = true;
    boolean empty = true;
    files.beginScan(start);
    while (tree.hasNext()) {
      session.stop().check();
      switch (tree.next()) {
        case LocalTree.Found.File found -> {
          empty = false;
          if (files.observe(found.key(), found.file(), clock.nanoTime())
              && due.size() < MAX_BATCH_FILES) {
            due.add(found);
          }
        }
        case LocalTree.Found.Skipped skipped -> skip(skipped.path(), skipped.why());
        case LocalTree.Found.Reserved reserved -> skip(reserved.path(), reserved.why());
        case LocalTree.Found.Failed failed -> {
          complete = false;
          warn(String.valueOf(failed.error().getMessage()));
        }
      }
    }
    if (empty && options.delete()) {
      files.markAllVanished();
    }
    long end = clock.nanoTime();
    removalPending |= files.endScan(end);
    // The limit keeps one scan that hung, or spanned a suspend, from causing a very long pause.
    scanTime = Collections.min(List.of(Duration.ofNanos(end - start), MAX_OUTAGE_PAUSE));
    if (firstScanNanos.isEmpty()) {
      firstScanNanos = OptionalLong.of(end);
    }
    return new Scan(due, complete && due.size() < MAX_BATCH_FILES, empty);
  }

  private void upload(List<LocalTree.Found.File> due) {
    Map<String, Boolean> results = new ConcurrentHashMap<>();
    try (Session attempt = connect();
        TransferReport report = TransferReport.ofWatch(attempt)) {
      new FolderUpload(attempt, new Uploads(attempt, false), report, options.upload())
          .runSelected(due, options.target(), results::put);
    } finally {
      results.forEach((path, stored) -> {
        if (stored) {
          files.uploaded(path);
          lastUpload = Optional.of(now());
        } else {
          files.failed(path, clock.nanoTime());
        }
      });
    }
  }

  private void remove(Scan scan) {
    if (scan.empty()) {
      warn(
          "nothing is deleted while the folder has no files, because its drive may be disconnected");
    } else if (!scan.complete() || files.hasFailures()) {
      warn("nothing is deleted until all files have been read and uploaded");
    } else {
      try (Session attempt = connect();
          TransferReport report = TransferReport.ofWatch(attempt)) {
        new Sync(attempt, options.upload(), true)
            .removeStored(tree(), options.target(), files::contains, report);
      }
      removalPending = false;
    }
  }

  private Session connect() {
    if (remote && !session.access().leadsToCluster(session.home())) {
      throw new MillraceException(
          ErrorCode.UNAUTHENTICATED, "sync: you have logged out: run 'millrace login' again");
    }
    return session.newAttempt();
  }

  private LocalTree tree() {
    return new LocalTree(
        options.source(), session.home(), options.links(), options.upload().filter(), "");
  }

  private void skip(Path path, String why) {
    if (!why.equals(LocalTree.EMPTY_FOLDER)) {
      warn(PathNames.shown(path) + ": " + why + ": skipped");
    }
  }

  private void warnOfOutage(MillraceException cause) {
    warn(cause.getMessage() + " (retrying automatically)");
  }

  private void warn(String problem) {
    if (problems.add(problem) && !earlierProblems.contains(problem)) {
      session.remark(problem);
    }
  }
}
