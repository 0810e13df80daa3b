package dev.millrace.program;

/// Work for a pipeline that runs outside the pipeline's thread, for example the processes of an
/// executable. Its processor time counts as the pipeline's, and it is suspended while the pipeline
/// has no slot. Any thread may read its usage, but only the pipeline's thread suspends and resumes
/// it.
public interface ExternalWork {
  /// The total processor time used, in nanoseconds. It never decreases. Time that it does not
  /// include is not charged.
  long cpuNanos();

  /// The memory in use now, or 0 if that is unknown.
  default long memoryBytes() {
    return 0;
  }

  /// The most memory used so far, or 0 if that is unknown.
  default long memoryPeakBytes() {
    return 0;
  }

  /// Suspends the work until [#resume]. Returns when the work has stopped.
  void suspend();

  /// Continues the work. This is called once after each [#suspend], even if the pipeline was
  /// abandoned in the meantime, because not every machine can end frozen processes.
  void resume();
}
