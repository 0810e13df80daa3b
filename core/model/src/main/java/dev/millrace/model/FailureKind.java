package dev.millrace.model;

import dev.millrace.base.ErrorCode;

/// The kind of failure that ended an attempt to run a task. It decides whether the task is tried
/// again.
public enum FailureKind {
  /// The program did not cause it: a node or a disk was unavailable. The task is tried again.
  LOST,
  /// The program failed. The task is tried once more, on another node if there is one.
  PROGRAM,
  /// The program reached a limit. The task is tried once more with twice the limits.
  LIMIT,
  /// The task would fail again: bad input, damaged data, a full disk, a bug.
  FINAL;

  public static FailureKind of(ErrorCode code) {
    return switch (code) {
      case PROGRAM_FAILED -> PROGRAM;
      case LIMIT_HIT -> LIMIT;
      default -> code.kind() == ErrorCode.Kind.RETRYABLE ? LOST : FINAL;
    };
  }
}
