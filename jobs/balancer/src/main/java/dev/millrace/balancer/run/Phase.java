package dev.millrace.balancer.run;

import dev.millrace.base.ErrorMessage;
import java.util.Optional;

/// The current phase of a job, with the state that exists only in that phase. [JobRun] lists the
/// transitions.
sealed interface Phase {
  /// The tasks of the current stage are running.
  ///
  /// @param setAside the error of the first task that ran out of tries and was left for the user to
  ///   rerun, if any
  record Running(Optional<ErrorMessage> setAside) implements Phase {}

  /// A stage is complete, and it is not known yet what follows.
  record Planning() implements Phase {}

  /// The result is being assembled and published.
  ///
  /// @param cancelled whether cancellation was requested, which may come too late
  record Publishing(boolean cancelled) implements Phase {}

  /// No more tasks are started, and the running ones are being stopped.
  ///
  /// @param why the reason why the job fails, or empty if it was cancelled
  /// @param sinceNanos when the phase began
  record Stopping(Optional<ErrorMessage> why, long sinceNanos) implements Phase {}

  /// The job has ended, and its record holds the outcome.
  record Ended() implements Phase {}
}
