package dev.millrace.net.duty;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The recent outcomes of one duty (a recurring background task) on one node. Times are wall-clock
/// milliseconds, and 0 means never.
///
/// @param name the [Duty#label]. Nodes of other releases may have different duties
/// @param failures the number of failures since the last success
/// @param firstFailureMillis when the first of those failures happened
/// @param lastError a one-line message, or empty if there are no failures
public record DutyState(
    String name,
    Status status,
    long lastSuccessMillis,
    long failures,
    long firstFailureMillis,
    String lastError) {

  /// A duty counts as failing after this many consecutive failures that span at least [#TOLERANCE].
  private static final int MIN_FAILURES = 3;

  private static final Duration TOLERANCE = Duration.ofSeconds(30);

  /// Replaces `TOLERANCE` during an *outage*, when a duty fails because a node doesn't respond or a
  /// resource is exhausted. The wait is longer because the usual causes, such as elections,
  /// restarts and lost nodes, are already reported separately by `millrace health`.
  private static final Duration OUTAGE_TOLERANCE = Duration.ofMinutes(5);

  private static final int ERROR_CHARS = 600;

  /// The names of these constants must not change, because they are sent between nodes and stored
  /// on disk.
  public enum Status {
    /// The duty has not run yet.
    PENDING,
    OK,
    /// The duty is waiting because the store is paused, as it is after a restore from a backup.
    PAUSED,
    /// The duty's last run failed, which is not a problem yet.
    RETRYING,
    /// The duty fails persistently. Only a successful run clears this status.
    FAILING,
    /// A run has stopped making progress. `write` sends `FAILING` as the status, and adds `OVERDUE`
    /// as an extra field.
    OVERDUE
  }

  public boolean keepsFailing() {
    return status == Status.FAILING;
  }

  static DutyState pending(Duty duty) {
    return new DutyState(
        duty.label(),
        Status.PENDING,
        /* lastSuccessMillis= */ 0,
        /* failures= */ 0,
        /* firstFailureMillis= */ 0,
        /* lastError= */ "");
  }

  DutyState succeeded(long nowMillis) {
    return new DutyState(
        name, Status.OK, nowMillis, /* failures= */ 0, /* firstFailureMillis= */ 0, "");
  }

  /// @param subject the item that the run is stuck on, or an empty string
  DutyState overdue(String subject, Duration timeout) {
    String reason = "it has made no progress for over " + timeout.toMinutes() + " minutes";
    return new DutyState(
        name,
        Status.OVERDUE,
        lastSuccessMillis,
        failures,
        firstFailureMillis,
        error(subject, reason));
  }

  DutyState paused() {
    return new DutyState(
        name, Status.PAUSED, lastSuccessMillis, /* failures= */ 0, /* firstFailureMillis= */ 0, "");
  }

  /// Returns the state after one more failed run. The status is `RETRYING` until the failures have
  /// lasted long enough (see `MIN_FAILURES`), and then stays `FAILING`.
  ///
  /// @param subject the item that the run was working on, or an empty string
  DutyState failed(String subject, Throwable cause, long nowMillis) {
    // `min` keeps the first failure from lying in the future if the clock has been set back.
    long firstMillis = failures == 0 ? nowMillis : Math.min(firstFailureMillis, nowMillis);
    Duration tolerance = isOutage(cause) ? OUTAGE_TOLERANCE : TOLERANCE;
    boolean lasting =
        failures + 1 >= MIN_FAILURES && nowMillis - firstMillis >= tolerance.toMillis();
    String reason =
        cause instanceof MillraceException ? String.valueOf(cause.getMessage()) : cause.toString();
    return new DutyState(
        name,
        lasting || keepsFailing() ? Status.FAILING : Status.RETRYING,
        lastSuccessMillis,
        failures + 1,
        firstMillis,
        error(subject, reason));
  }

  private static String error(String subject, String reason) {
    return Text.printable((subject.isEmpty() ? "" : subject + ": ") + reason, ERROR_CHARS);
  }

  static boolean isOutage(Throwable cause) {
    return cause instanceof MillraceException failure
        && (failure.code().kind() == ErrorCode.Kind.RETRYABLE
            || failure.code().kind() == ErrorCode.Kind.EXHAUSTED);
  }

  /// Serializes the states, one per line. Fields 0 to 5 are the record's components in order,
  /// separated by tabs. Only an overdue duty has a field 6 (see [Status#OVERDUE]).
  public static String write(List<DutyState> states) {
    StringBuilder text = new StringBuilder();
    for (DutyState it : states) {
      boolean overdue = it.status == Status.OVERDUE;
      text.append(it.name).append('\t').append(overdue ? Status.FAILING : it.status).append('\t');
      text.append(it.lastSuccessMillis).append('\t').append(it.failures).append('\t');
      text.append(it.firstFailureMillis).append('\t').append(it.lastError);
      text.append(overdue ? "\t" + Status.OVERDUE : "").append('\n');
    }
    return text.toString();
  }

  /// Parses the output of [#write], ignoring fields added by later releases.
  ///
  /// @throws MillraceException CORRUPT_DATA
  public static List<DutyState> read(String text) {
    List<DutyState> states = new ArrayList<>();
    try {
      for (String line : text.lines().toList()) {
        String[] fields = line.split("\t", -1);
        states.add(
            new DutyState(
                fields[0],
                fields.length > 6 && fields[6].equals(Status.OVERDUE.name())
                    ? Status.OVERDUE
                    : Status.valueOf(fields[1]),
                Long.parseLong(fields[2]),
                Long.parseLong(fields[3]),
                Long.parseLong(fields[4]),
                fields[5]));
      }
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new MillraceException(
          ErrorCode.CORRUPT_DATA, "duties: their states can't be read: see the node's log", e);
    }
    return states;
  }
}
