package dev.millrace.model.task;

/// A worker's response to a task order.
public enum Acknowledgement {
  /// The worker has the task, and will report how it ends.
  TAKEN,
  /// The worker is stopping and takes no more tasks.
  CLOSED
}
