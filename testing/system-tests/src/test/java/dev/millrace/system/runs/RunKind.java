package dev.millrace.system.runs;

/// The ways of running a user's code. [ProbeRun] starts each of them.
enum RunKind {
  /// `run --exec`
  COMMAND,
  /// `run --exec --files`
  FILES,
  /// `run --exec --each`
  EACH,
  /// `rules add --exec`
  RULE,
  /// A call of a Python executor with `output=`.
  CALL,
  /// A step of a pipeline, submitted through the HTTP API. It needs a container image.
  STEP;

  /// Whether the result is the files that the code writes. Except in a step, standard output then
  /// goes to the log.
  boolean storesFiles() {
    return switch (this) {
      case COMMAND, EACH, RULE -> false;
      case FILES, CALL, STEP -> true;
    };
  }
}
