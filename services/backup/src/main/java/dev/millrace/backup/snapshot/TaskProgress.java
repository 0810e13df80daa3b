package dev.millrace.backup.snapshot;

/// Lets a long-running backup or restore task report its progress and find out whether it has been
/// cancelled. Thread-safe.
public interface TaskProgress {

  /// Signals that the work is still progressing. Throws if it should stop.
  void check();

  /// Reports the progress, and does what [#check] does.
  ///
  /// @param totalBytes 0 while it is not known
  void report(long doneBytes, long totalBytes);

  /// Throws unless this task is still the target's only writer. Call it before writing a snapshot
  /// or deleting a file. The default implementation only calls [#check].
  default void requireSoleWriter() {
    check();
  }

  /// Returns an instance that only checks for cancellation, and ignores progress reports.
  static TaskProgress of(Runnable check) {
    return new TaskProgress() {
      @Override
      public void check() {
        check.run();
      }

      @Override
      public void report(long doneBytes, long totalBytes) {
        check.run();
      }
    };
  }
}
