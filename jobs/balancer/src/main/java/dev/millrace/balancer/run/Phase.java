package dev.millrace.balancer.run;

import dev.millrace.base.ErrorMessage;
import java.util.Optional;

/// Where the life of a job stands, and what is known only there. [JobRun] lists what leads from one
/// phase to another.
sealed interface Phase {
  /// Tasks of the present stage run.
  ///
  /// @param setAside what the first task failed with that was set aside, if one was
  record Running(Optional<ErrorMessage> setAside) implements Phase {}

  /// A stage is complete, and it is not known yet what follows.
  record Planning() implements Phase {}

  /// The answer is made and published.
  ///
  /// @param cancelled whether someone wants the job to stop, which may come too late
  record Publishing(boolean cancelled) implements Phase {}

  /// No task begins any more, and those that run are to stop.
  ///
  /// @param why the job fails; absent when it was cancelled
  /// @param sinceNanos when the phase began
  record Stopping(Optional<ErrorMessage> why, long sinceNanos) implements Phase {}

  /// The job has ended. Its record says how.
  record Ended() implements Phase {}
}
