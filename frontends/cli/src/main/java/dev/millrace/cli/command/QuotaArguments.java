package dev.millrace.cli.command;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.operation.Operation;
import dev.millrace.client.operation.QuotaOperations;
import java.util.Optional;

/// Helpers shared by the commands that manage bucket and account quotas.
public final class QuotaArguments {
  /// The retry limit. Each call spends a few seconds counting files before it returns BUSY.
  private static final int MAX_CALLS = 1000;

  private QuotaArguments() {}

  /// The value of an option that is a size or `none`.
  public static Optional<Long> size(Arguments arguments, String option) {
    return arguments.parse(
        option,
        text -> text.equals("none") ? QuotaOperations.NO_LIMIT : ByteUnits.parse(text),
        "use a size such as 500GiB, or none");
  }

  /// The value of an option that is a number or `none`.
  public static Optional<Long> count(Arguments arguments, String option) {
    return arguments
        .matching(option, "none|\\d{1,18}", "use a whole number, or none")
        .map(text -> text.equals("none") ? QuotaOperations.NO_LIMIT : Long.parseLong(text));
  }

  public static String formatUsage(long bytes, Optional<Long> limit) {
    return ByteUnits.format(bytes)
        + limit.map(most -> " of " + ByteUnits.format(most)).orElse(", no limit");
  }

  /// Calls an operation, retrying while the node counts the files in a catalog from an earlier
  /// release.
  public static <Q extends Record, A extends Record> A call(
      Session session, Operation<Q, A> operation, Q request) {
    for (int calls = 1; ; calls++) {
      try {
        return session.call(operation, request);
      } catch (MillraceException e) {
        if (e.code() != ErrorCode.BUSY || calls == MAX_CALLS) {
          throw e;
        }
        if (calls == 1) {
          session.printNotice(
              "waiting until all files are counted; this happens once after an upgrade");
        }
        session.stop().check();
      }
    }
  }
}
