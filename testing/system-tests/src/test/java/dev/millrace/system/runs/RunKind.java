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
  CALL;

  /// Whether the result is the files that the code writes. Standard output then goes to the log.
  boolean storesFiles() {
    return switch (this) {
      case COMMAND, EACH, RULE -> false;
      case FILES, CALL -> true;
    };
  }
}
