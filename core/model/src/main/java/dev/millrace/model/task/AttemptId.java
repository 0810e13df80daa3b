package dev.millrace.model.task;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;

/// An attempt of a task, numbered by the balancer that ordered it. No two attempts of a balancer
/// have the same number, whatever their jobs.
///
/// @param epoch of that balancer; 0 on a node that is not part of a cluster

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
