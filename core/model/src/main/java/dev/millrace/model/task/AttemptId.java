package dev.millrace.model.task;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;

/// Identifies one attempt to run a task. The balancer (job scheduler) that starts an attempt gives
/// it a number that is unique across all of that balancer's jobs.
///
/// @param epoch the balancer's epoch, which increases whenever another balancer takes over, or 0 on
///   a standalone node
public record AttemptId(long epoch, long number) {
  /// Reads what [#toString] writes.
  ///
  /// @throws MillraceException INVALID_ARGUMENT
  public static AttemptId parse(String text) {
    if (!text.matches("[0-9]{1,18}\\.[0-9]{1,18}")) {
      throw MillraceException.invalid(
          "attempt '" + Text.printable(text) + "': not an attempt's id: write it like 1.7");
    }
    int dot = text.indexOf('.');
    return new AttemptId(
        Long.parseLong(text.substring(0, dot)), Long.parseLong(text.substring(dot + 1)));
  }

  @Override
  public String toString() {
    return epoch + "." + number;
  }
}
