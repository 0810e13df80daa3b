package dev.millrace.cli.files;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.ByteUnits;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.local.PathNames;
import dev.millrace.cli.show.JsonOut;
import dev.millrace.cli.show.Printable;
import dev.millrace.cli.show.Progress;
import dev.millrace.model.BucketName;
import dev.millrace.model.Listed;
import dev.millrace.model.ObjectInfo;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reports what a `get` into files did. Thread-safe.
public final class GetReport implements AutoCloseable {
  private final Session session;
  private final boolean dryRun;
  private final Progress progress;
  private final @Nullable JsonOut json;

  @GuardedBy("this")
  private long readCount;

  @GuardedBy("this")
  private long readBytes;

  @GuardedBy("this")
  private long unchangedCount;

  @GuardedBy("this")
  private long updatedCount;

  @GuardedBy("this")
  private long removedCount;

  @GuardedBy("this")
  private long failedCount;

  GetReport(Session session) {
    this(session, "get", false);
  }

  /// @param dryRun whether the command only shows what it would do
  GetReport(Session session, String command, boolean dryRun) {
    this(session, command, dryRun, session.json());
  }

  /// For a command whose standard output has another use.
  public static GetReport ofFailures(Session session) {
    return new GetReport(session, "get", false, false);
  }

  private GetReport(Session session, String command, boolean dryRun, boolean asJson) {
    this.session = session;
    this.dryRun = dryRun;
    this.progress = session.progress(command, false);
    this.json = asJson ? JsonOut.array(session.out()) : null;
  }

  synchronized void read(ObjectInfo version, long bytes, Path target) {
    readCount++;
    readBytes += bytes;
    progress.at(readBytes, -1, Printable.count(readCount, "file"));
    if (json != null) {
      Map<String, @Nullable Object> fields = new LinkedHashMap<>();
      fields.put("bucket", version.bucket().value());
      fields.put("key", version.key().value());
      fields.put("version", version.id().toString());
      fields.put("etag", version.etag());
      fields.put("writtenBytes", bytes);
      fields.put("target", PathNames.shown(target));
      json.element(fields);
    }
  }

  /// In a dry run: this object would be downloaded, or a file would get another time or mode.
  synchronized void wouldRead(BucketName bucket, Listed listed) {
    readCount++;
    readBytes += listed.sizeBytes();
    say("wouldRead", "would read ", bucket + "/" + listed.key());
  }

  /// The file is unchanged.
  synchronized void unchanged() {
    unchangedCount++;
  }

  /// The bytes of the file are unchanged, and it got another time or mode.
  synchronized void updated(Path target) {
    updatedCount++;
    if (json != null) {
      say("updated", "", target.toString());
    }
  }

  /// A local file was removed, or would be in a dry run.
  synchronized void removed(Path target) {
    removedCount++;
    if (dryRun) {
      say("wouldRemove", "would remove ", target.toString());
    } else if (json != null) {
      say("removed", "", target.toString());
    }
  }

  private void say(String action, String text, String what) {
    if (json == null) {
      session.out().line(text + Printable.of(what));
    } else {
      json.element(Map.of("action", action, "target", what));
    }
  }

  synchronized long failures() {
    return failedCount;
  }

  synchronized void failed(MillraceException error) {
    failedCount++;
    session.report(error);
  }

  /// Prints the totals.
  synchronized void summarise() {
    progress.close();
    if (json == null) {
      session
          .out()
          .line(
              (dryRun ? "would read " : "read ")
                  + Printable.count(readCount, "file")
                  + ", "
                  + ByteUnits.format(readBytes)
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
