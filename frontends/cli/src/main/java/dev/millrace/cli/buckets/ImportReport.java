package dev.millrace.cli.buckets;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.show.JsonFields;
import dev.millrace.cli.show.Printable;
import dev.millrace.cli.show.Progress;
import dev.millrace.imports.ImportListener;
import dev.millrace.imports.ImportRun;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectInfo;
import dev.millrace.s3client.ListedVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Collects the progress and results of `millrace import s3`, shows them in a progress bar, and
/// prints the final summary. Thread-safe.
final class ImportReport implements ImportListener, AutoCloseable {
  /// Things that an import never copies. It doesn't check whether a bucket has them either.
  private static final List<String> NEVER_CARRIED_OVER =
      List.of(
          "checksums",
          "ACLs and storage classes of objects",
          "quotas",
          "users",
          "objects that the source does not list (MinIO hides a/b while an object a exists)");

  /// The failures that affect only one key or bucket, after which the import continues with the
  /// next.
  private static final Set<ErrorCode> PER_ITEM_ERRORS =
      Set.of(
          ErrorCode.BAD_INPUT,
          ErrorCode.DIGEST_MISMATCH,
          ErrorCode.INVALID_ARGUMENT,
          ErrorCode.INVALID_BUCKET_NAME,
          ErrorCode.INVALID_KEY,
          ErrorCode.INPUT_CHANGED,
          ErrorCode.NO_SUCH_VERSION,
          ErrorCode.OBJECT_LOCKED,
          ErrorCode.PRECONDITION_FAILED,
          ErrorCode.TOO_LARGE);

  private final Session session;
  private final ImportRun.Mode mode;
  private final Progress progress;

  @GuardedBy("this")
  private final List<String> buckets = new ArrayList<>();

  /// This and the next two fields count what this run has imported: versions, delete markers, and
  /// the total size of those versions.
  @GuardedBy("this")
  private long versions;

  @GuardedBy("this")
  private long markers;

  @GuardedBy("this")
  private long bytes;

  /// The bytes downloaded so far, for the progress bar. Unlike `bytes`, this includes unfinished
  /// versions.
  @GuardedBy("this")
  private long receivedBytes;

  @GuardedBy("this")
  private long alreadyImported;

  @GuardedBy("this")
  private long failed;

  /// The number of differences that the comparison of the source with Millrace has found.
  @GuardedBy("this")
  private long different;

  /// The number of corrections to earlier imports: a version's place in its history, tags or lock.
  @GuardedBy("this")
  private long repaired;

  @GuardedBy("this")
  private long removed;

  /// What the import couldn't carry over from particular buckets, each as `BUCKET: WHAT`.
  @GuardedBy("this")
  private final Set<String> omitted = new TreeSet<>();

  /// The items of `omitted` that make the import fail.
  @GuardedBy("this")
  private final Set<String> unreadable = new TreeSet<>();

  private final boolean skipUnreadable;

  ImportReport(Session session, ImportRun.Mode mode, boolean skipUnreadable) {
    this.skipUnreadable = skipUnreadable;
    this.session = session;
    this.mode = mode;
    this.progress = session.progress("import", /* forceShow= */ false);
  }

  synchronized void begin(BucketName bucket) {
    buckets.add(bucket.value());
  }

  /// Runs the work for the key or bucket `name`, and returns whether it succeeded. An error in
  /// `PER_ITEM_ERRORS` is counted and printed. Any other error is thrown, and stops the import.
  @Override
  public boolean attempt(String name, Runnable work) {
    try {
      work.run();
      return true;
    } catch (MillraceException e) {
      if (!PER_ITEM_ERRORS.contains(e.code())) {
        throw e;
      }
      synchronized (this) {
        failed++;
      }
      session.report(
          new MillraceException(e.code(), Text.printable(name) + ": " + e.getMessage(), e));
      return false;
    }
  }

  @Override
  public void differs(String name, String how) {
    synchronized (this) {
      different++;
    }
    session.report(ErrorCode.PRECONDITION_FAILED, Printable.of(name) + " differs: " + how);
  }

  @Override
  public synchronized void omitted(String bucket, String what) {
    omitted.add(Printable.of(bucket + ": " + what));
  }

  @Override
  public synchronized void unreadable(String bucket, String what) {
    omitted(bucket, what);
    if (!skipUnreadable && unreadable.add(bucket + ": " + what)) {
      failed++;
      session.report(
          ErrorCode.ACCESS_DENIED,
          "%s: the import lacks %s: use an access key that may read them, or add --skip-unreadable"
              .formatted(bucket, what));
    }
  }

  @Override
  public synchronized void count(Count what) {
    switch (what) {
      case PRESENT -> alreadyImported++;
      case REPAIRED -> repaired++;
      case REMOVED -> removed++;
    }
    updateProgress();
  }

  @Override
  public synchronized void received(long count) {
    session.stop().check();
    receivedBytes += count;
    updateProgress();
  }

  @Override
  public synchronized void imported(ListedVersion version, Optional<ObjectInfo> copy) {
    if (version.deleteMarker()) {
      markers++;
    } else {
      versions++;
      bytes += version.sizeBytes();
    }
    copy.ifPresent(session::warnIfUnderReplicated);
    updateProgress();
  }

  @GuardedBy("this")
  private void updateProgress() {
    // The total size is unknown.
    progress.update(
        receivedBytes,
        /* totalBytes= */ -1,
        (versions + markers + alreadyImported)
            + " versions"
            + (buckets.isEmpty() ? "" : ", at " + buckets.getLast()));
  }

  synchronized void print() {
    progress.close();
    JsonFields json =
        new JsonFields()
            .with("buckets", buckets)
            .with("versions", versions)
            .with("deleteMarkers", markers)
            .with("bytes", bytes)
            .with("present", alreadyImported)
            .with("failed", failed)
            .with("different", different)
            .with("repaired", repaired)
            .with("removed", removed)
            .with("dryRun", mode == ImportRun.Mode.DRY_RUN)
            .with("check", mode == ImportRun.Mode.CHECK)
            .with(
                "notCarriedOver",
                Stream.concat(omitted.stream(), NEVER_CARRIED_OVER.stream()).toList());
    session.printResult(json, summary());
    if (session.json() || buckets.isEmpty()) {
      return;
    }
    if (repaired + removed > 0) {
      session.line(
          (mode == ImportRun.Mode.DRY_RUN
                  ? "would repair %s and remove %d"
                  : "repaired %s and removed %d")
              .formatted(Printable.count(repaired, "version"), removed));
    }
    if (mode == ImportRun.Mode.IMPORT && different > 0) {
      session.line(
          "the comparison of both sides found " + Printable.count(different, "difference"));
    }
    omitted.forEach(what -> session.line("not carried over: " + what));
    session.line("not carried over from any bucket: " + String.join(", ", NEVER_CARRIED_OVER));
  }

  @GuardedBy("this")
  private String summary() {
    String copied =
        "%s (%s) and %s in %s; %d imported earlier, %d failed"
            .formatted(
                Printable.count(versions, "version"),
                ByteUnits.format(bytes),
                Printable.count(markers, "delete marker"),
                Printable.count(buckets.size(), "bucket"),
                alreadyImported,
                failed);
    return switch (mode) {
      case IMPORT ->
          (failed + different == 0 ? "imported and verified " : "incomplete: imported ") + copied;
      case DRY_RUN -> "would import " + copied;
      case CHECK ->
          "compared %s: %s, %d failed"
              .formatted(
                  Printable.count(buckets.size(), "bucket"),
                  Printable.count(different, "difference"),
                  failed);
    };
  }

  @Override
  public void close() {
    progress.close();
  }
}
