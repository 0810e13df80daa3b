package dev.millrace.model.catalog;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.BucketName;
import dev.millrace.model.JobId;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.Stored;
import dev.millrace.model.TaskId;
import dev.millrace.model.VersionId;
import dev.millrace.model.task.TaskOrder;
import java.util.Comparator;

/// Identifies the standard error log of one attempt to run a task.
///
/// @param tried the number of the attempt, starting at 1
public record LogName(JobId job, TaskId task, int tried) {
  /// Orders a job's logs numerically, unlike their keys, in which 10 sorts before 2.
  public static final Comparator<LogName> ORDER =
      Comparator.comparing(LogName::task).thenComparingInt(LogName::tried);

  /// Reads what [#key] returns.
  ///
  /// @throws MillraceException INVALID_ARGUMENT
  public static LogName parse(ObjectKey key) {
    String[] parts = key.value().split("/", -1);
    if (parts.length != 3 || !parts[2].matches("[0-9]{1,9}")) {
      throw MillraceException.invalid(
          "'.logs/" + Text.printable(key.value()) + "': not a task's log: delete it");
    }
    return new LogName(JobId.parse(parts[0]), TaskId.parse(parts[1]), Integer.parseInt(parts[2]));
  }

  public static LogName of(TaskOrder order) {
    return new LogName(order.job().job(), order.task(), order.tried().number());
  }

  /// Returns the log's key in the logs bucket, in the form `JOB/TASK/ATTEMPT`.
  public ObjectKey key() {
    return new ObjectKey(job + "/" + task + "/" + tried);
  }

  /// The command that makes the log visible.
  public CatalogCommand.CommitVersion commit(VersionId version, Stored stored) {
    return new CatalogCommand.CommitVersion(
        BucketName.LOGS, key(), version, stored, new Precondition.None());
  }
}
