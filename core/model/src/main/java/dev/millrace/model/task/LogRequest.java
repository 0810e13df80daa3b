package dev.millrace.model.task;

import java.util.Map;

/// Selects the log output to return with each [RunningTask].
///
/// @param maxBytes the limit for each task. If there is more output, its end is returned
/// @param offsets how many bytes of each attempt's log the reader already has
/// @param stdout whether to read the standard output of a workflow step instead of its standard
///   error
public record LogRequest(int maxBytes, Map<AttemptId, Long> offsets, boolean stdout) {
  public static final LogRequest NONE = new LogRequest(0, Map.of());

  /// A request for standard error.
  public LogRequest(int maxBytes, Map<AttemptId, Long> offsets) {
    this(maxBytes, offsets, false);
  }

  public LogRequest {
    offsets = Map.copyOf(offsets);
  }
}
