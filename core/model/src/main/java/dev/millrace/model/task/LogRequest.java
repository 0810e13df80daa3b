package dev.millrace.model.task;

import java.util.Map;

/// Selects the log output to return with each [RunningTask].
///
/// @param maxBytes the limit for each task. If there is more output, its end is returned
/// @param offsets how many bytes of each attempt's log the reader already has
public record LogRequest(int maxBytes, Map<AttemptId, Long> offsets) {
  public static final LogRequest NONE = new LogRequest(0, Map.of());

  public LogRequest {
    offsets = Map.copyOf(offsets);
  }
}
