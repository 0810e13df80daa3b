package dev.millrace.model;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.util.Locale;

/// How urgent a job is compared with others. It determines the job's share of a worker's time. A
/// low-priority job still makes progress, however many other jobs are running.
public enum Priority {
  LOW,
  NORMAL,
  HIGH;

  /// The word that people read and type: `low`, `normal` or `high`.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// The priority with this word.
  ///
  /// @throws MillraceException INVALID_ARGUMENT
  public static Priority parse(String word) {
    for (Priority priority : values()) {
      if (priority.word().equals(word)) {
        return priority;
      }
    }
    throw MillraceException.invalid(
        "priority '" + Text.printable(word) + "': invalid priority: use low, normal or high");
  }
}
