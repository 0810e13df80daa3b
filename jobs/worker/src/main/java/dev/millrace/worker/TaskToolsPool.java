package dev.millrace.worker;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Deque;

/// A pool of idle `TaskTools` (a buffer and other resources that tasks reuse), which hands out the
/// most recently used first. Thread-safe.
final class TaskToolsPool implements AutoCloseable {
  @GuardedBy("this")
  private int maxIdle;

  @GuardedBy("this")
  private final Deque<TaskTools> idle = new ArrayDeque<>();

  /// @param maxIdle the maximum number of idle instances to keep
  TaskToolsPool(int maxIdle) {
    this.maxIdle = maxIdle;
  }

  synchronized TaskTools take() {
    TaskTools tools = idle.poll();
    return tools == null ? new TaskTools() : tools;
  }

  void giveBack(TaskTools tools) {
    if (!keep(tools)) {
      tools.close();
    }
  }

  private synchronized boolean keep(TaskTools tools) {
    if (idle.size() >= maxIdle) {
      return false;
    }
    idle.push(tools);
    return true;
  }

  /// Closes the idle tools now, and the others when they are returned.
  @Override
  public synchronized void close() {
    idle.forEach(TaskTools::close);
    idle.clear();
    maxIdle = 0;
  }
}
