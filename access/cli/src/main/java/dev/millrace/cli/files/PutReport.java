package dev.millrace.cli.files;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.ByteUnits;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.local.LocalFile;
import dev.millrace.cli.local.PathNames;
import dev.millrace.cli.show.JsonOut;
import dev.millrace.cli.show.Printable;
import dev.millrace.cli.show.Progress;
import dev.millrace.cli.show.Shapes;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reports what a `put` does, while it runs and at its end. Thread-safe.
final class PutReport implements AutoCloseable {
  private final Session session;
  private final boolean dryRun;
  private final Progress progress;
  private final @Nullable JsonOut json;

  @GuardedBy("this")
  private long storedCount;

  @GuardedBy("this")
  private long storedBytes;

  @GuardedBy("this")
  private long unchangedCount;

  @GuardedBy("this")
  private long updatedCount;

  @GuardedBy("this")
  private long removedCount;

  @GuardedBy("this")
  private long failedCount;

  PutReport(Session session) {
    this(session, "put", false);
  }

  /// @param dryRun whether the command only shows what it would do
  PutReport(Session session, String command, boolean dryRun) {
    this.session = session;
    this.dryRun = dryRun;
    this.progress = session.progress(command, false);
    this.json = session.json() ? JsonOut.array(session.out()) : null;
  }

  /// The progress of the single large file that is being sent.
  void at(long bytes, long totalBytes) {
    progress.at(bytes, totalBytes, "");
  }

  synchronized void stored(String source, ObjectInfo version) {
    storedCount++;
    storedBytes += version.sizeBytes();
    session.announce(version);
    progress.at(storedBytes, -1, note());
    if (json != null) {
      Map<String, @Nullable Object> fields = new LinkedHashMap<>();
      fields.put("action", "stored");
      fields.put("source", source);
      fields.putAll(Shapes.version(version));
      json.element(fields);
    }
  }

  synchronized void unchanged(LocalFile file, BucketName bucket, ObjectKey key) {
    unchangedCount++;
    progress.at(storedBytes, -1, note());
    if (json != null) {
      Map<String, @Nullable Object> fields = new LinkedHashMap<>();
      fields.put("action", "unchanged");
      fields.put("source", PathNames.shown(file.path()));
      fields.put("bucket", bucket.value());
      fields.put("key", key.value());
      fields.put("sizeBytes", file.sizeBytes());
      json.element(fields);
    }
  }

  /// The bytes of the file were stored already, and it got another time or mode.
  synchronized void updated(LocalFile file, ObjectInfo version) {
    updatedCount++;
    session.announce(version);
    progress.at(storedBytes, -1, note());
    if (json != null) {
      Map<String, @Nullable Object> fields = new LinkedHashMap<>();
      fields.put("action", "updated");
      fields.put("source", file.path().toString());
      fields.putAll(Shapes.version(version));
      json.element(fields);
    }
  }

  /// In a dry run: this file would be stored, or would get another time or mode.
  synchronized void wouldStore(LocalFile file, BucketName bucket, ObjectKey key) {
    storedCount++;
    storedBytes += file.sizeBytes();
    say("wouldStore", "would store ", bucket, key);
  }

  /// An object was removed from the store, or would be in a dry run.
  synchronized void removed(BucketName bucket, ObjectKey key) {
    removedCount++;
    if (dryRun) {
      say("wouldRemove", "would remove ", bucket, key);
    } else if (json != null) {
      say("removed", "", bucket, key);
    }
  }

  private void say(String action, String text, BucketName bucket, ObjectKey key) {
    if (json == null) {
      session.out().line(text + Printable.of(bucket + "/" + key));
      return;
    }
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("action", action);
    fields.put("bucket", bucket.value());
    fields.put("key", key.value());
    json.element(fields);
  }

  synchronized long failures() {
    return failedCount;
  }

  synchronized void failed(MillraceException error) {
    failedCount++;
    session.report(error);
  }

  @GuardedBy("this")
  private String note() {
    return storedCount + " stored, " + unchangedCount + " unchanged";
  }

  /// Prints the totals.
  synchronized void summarise() {
    progress.close();
    long done = storedCount + unchangedCount + updatedCount + removedCount;
    if (json == null && (done > 0 || failedCount == 0)) {
      session
          .out()
          .line(
              (dryRun ? "would store " : "stored ")
                  + Printable.count(storedCount, "file")
                  + ", "
                  + ByteUnits.format(storedBytes)
                  + (updatedCount > 0 ? "; " + updatedCount + " with another time or mode" : "")
                  + (unchangedCount > 0 ? "; " + unchangedCount + " unchanged" : "")
                  + (removedCount > 0
                      ? "; " + removedCount + (dryRun ? " to remove" : " removed")
                      : "")
                  + (failedCount > 0 ? "; " + failedCount + " failed" : ""));
    }
  }

  @Override
  public synchronized void close() {
    progress.close();
    if (json != null) {
      json.close();
    }
  }
}
