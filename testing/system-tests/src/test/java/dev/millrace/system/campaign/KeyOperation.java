package dev.millrace.system.campaign;

import java.util.Optional;

/// One request about a key, as its client saw it. A value is the MD5 of a content, or [#ABSENT].
///
/// @param expected the value that a read returned, or that a conditional write demanded
/// @param written absent for a read
/// @param endNanos [Long#MAX_VALUE] while the outcome is unknown
record KeyOperation(
    String client,
    Optional<String> expected,
    Optional<String> written,
    Outcome outcome,
    long startNanos,
    long endNanos) {
  static final String ABSENT = "absent";

  enum Outcome {
    DONE,
    CONDITION_FAILED,
    /// It may take effect at any time after its start, or never.
    UNKNOWN
  }

  static KeyOperation read(String client, String value, long startNanos, long endNanos) {
    return new KeyOperation(
        client, Optional.of(value), Optional.empty(), Outcome.DONE, startNanos, endNanos);
  }

  static KeyOperation write(
      String client, Optional<String> expected, String value, long startNanos) {
    return new KeyOperation(
        client, expected, Optional.of(value), Outcome.UNKNOWN, startNanos, Long.MAX_VALUE);
  }

  KeyOperation answered(Outcome answer, long nowNanos) {
    return new KeyOperation(client, expected, written, answer, startNanos, nowNanos);
  }

  boolean isPossibleAt(String value) {
    boolean holds = expected.map(value::equals).orElse(true);
    return outcome == Outcome.CONDITION_FAILED ? !holds : holds;
  }

  /// The value that it leaves, if it changes the key.
  Optional<String> effect() {
    return outcome == Outcome.CONDITION_FAILED ? Optional.empty() : written;
  }

  @Override
  public String toString() {
    String what =
        written
            .map(value -> "write " + value + expected.map(" if "::concat).orElse(""))
            .orElseGet(() -> "read " + expected.orElseThrow());
    String end = outcome == Outcome.UNKNOWN ? "" : Journal.seconds(endNanos);
    return "%s..%s %s: %s %s".formatted(Journal.seconds(startNanos), end, client, what, outcome);
  }
}
