package dev.millrace.model;

import dev.millrace.base.ErrorCode;

/// The kind of failure that ended an attempt to run a task. It decides whether the task is tried
/// again. A workflow step is retried only after `LOST`.
public enum FailureKind {
  /// The program did not cause it: a node or a disk was unavailable. The task is tried again, up to
  /// a limit. In a cluster, this includes errors that another worker might not have, such as a full
  /// disk (see `FailureRule`).
  LOST,
  /// The program failed. The task is tried once more, on another node if there is one.
  PROGRAM,
  /// The program reached a limit. The task is tried once more with twice the limits, except for the
  /// number of cores.
  LIMIT,
  /// The task would fail again: bad input, damaged data, a bug, or a standalone node's full disk.
  FINAL;

  public static FailureKind of(ErrorCode code) {
    return switch (code) {
      case PROGRAM_FAILED -> PROGRAM;
      case LIMIT_HIT -> LIMIT;
      default -> code.kind() == ErrorCode.Kind.RETRYABLE ? LOST : FINAL;
    };
  }
}
