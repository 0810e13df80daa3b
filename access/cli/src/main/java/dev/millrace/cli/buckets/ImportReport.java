package dev.millrace.cli.buckets;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.show.Progress;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectInfo;
import dev.millrace.s3.imports.KeyImport;
import dev.millrace.s3.imports.SourceVersion;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Counts and shows what an import does. Thread-safe.
final class ImportReport implements KeyImport.Listener, AutoCloseable {
  private static final List<String> NOT_CARRIED_OVER =
      List.of(
          "dates and ids of versions",
          "ETags of multipart uploads",
          "checksums",
          "object locks",
          "policies and ACLs",
          "lifecycle rules and other settings of buckets",
          "unfinished uploads",
          "users");

  /// After these the import goes on with the next key or bucket.
  private static final Set<ErrorCode> OF_ONE_NAME =
      Set.of(
          ErrorCode.BAD_INPUT,
          ErrorCode.DIGEST_MISMATCH,
          ErrorCode.INVALID_ARGUMENT,
          ErrorCode.INVALID_BUCKET_NAME,
          ErrorCode.INVALID_KEY,
          ErrorCode.PRECONDITION_FAILED,
          ErrorCode.TOO_LARGE);

  private final Session session;
  private final boolean dryRun;
  private final Progress progress;

  @GuardedBy("this")
  private final List<String> buckets = new ArrayList<>();

  @GuardedBy("this")
  private long versions;

  @GuardedBy("this")
  private long markers;

  @GuardedBy("this")
  private long bytes;

  @GuardedBy("this")
  private long receivedBytes;

  @GuardedBy("this")
  private long present;

  @GuardedBy("this")
  private long failed;

  ImportReport(Session session, boolean dryRun) {
    this.session = session;
    this.dryRun = dryRun;
    this.progress = session.progress("import", false);
  }

  synchronized void begin(BucketName bucket) {
    buckets.add(bucket.value());
  }

  /// Does the work for one key or bucket. A failure that concerns all others too is thrown.
  void attempt(String name, Runnable work) {
    try {
      work.run();
    } catch (MillraceException e) {
      if (!OF_ONE_NAME.contains(e.code())) {
        throw e;
      }
      synchronized (this) {
        failed++;
      }
      session.report(
          new MillraceException(e.code(), Text.printable(name) + ": " + e.getMessage(), e));
    }
  }

  @Override
  public synchronized void present(int count) {
    present += count;
    show();
  }

  @Override
  public synchronized void received(long count) {
    session.stop().check();
    receivedBytes += count;
    show();
  }

  @Override
  public synchronized void imported(SourceVersion version, Optional<ObjectInfo> copy) {
    if (version.deleteMarker()) {
      markers++;
    } else {
      versions++;
      bytes += version.sizeBytes();
    }
    copy.ifPresent(session::announce);
    show();
  }

  @GuardedBy("this")
  private void show() {
    progress.at(
        receivedBytes, -1, (versions + markers + present) + " versions, at " + buckets.getLast());
  }

  synchronized void print() {
    progress.close();
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("buckets", buckets);
    json.put("versions", versions);
    json.put("deleteMarkers", markers);
    json.put("bytes", bytes);
    json.put("present", present);
    json.put("failed", failed);
    json.put("dryRun", dryRun);
    json.put("notCarriedOver", NOT_CARRIED_OVER);
    session.answer(
        json,
        "%s %s (%s) and %s in %s; %d imported earlier, %d failed"
            .formatted(
                dryRun ? "would import" : "imported and verified",
                count(versions, "version"),
                ByteUnits.format(bytes),
                count(markers, "delete marker"),
                count(buckets.size(), "bucket"),
                present,
                failed));
    if (!session.json() && !buckets.isEmpty()) {
      session.out().line("not carried over: " + String.join(", ", NOT_CARRIED_OVER));
    }
  }

  private static String count(long number, String thing) {
    return number + " " + thing + (number == 1 ? "" : "s");
  }

  @Override
  public void close() {
    progress.close();
  }
}
