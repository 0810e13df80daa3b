package dev.millrace.balancer.run;

import dev.millrace.balancer.plan.RemainingTimeEstimator;
import dev.millrace.balancer.plan.SpeedWindow;
import dev.millrace.model.Job;
import dev.millrace.model.JobInfo;
import dev.millrace.model.JobProgress;
import dev.millrace.model.JobState;
import dev.millrace.model.Remaining;
import dev.millrace.model.TaskId;
import dev.millrace.program.Combine;
import java.util.List;
import java.util.Optional;

/// Measures a job's progress and speed for display. Not thread-safe.
final class JobMeter {
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  private final Combine combine;
  private final SpeedWindow speed = new SpeedWindow();
  private long seenBytes;
  private long resultBytes;

  JobMeter(Combine combine) {
    this.combine = combine;
  }

  /// Samples the stage's progress.
  ///
  /// @return whether more input was read since the previous call
  boolean tick(StageRun stage, long now) {
    long bytes = stage.bytesDone();
    boolean more = bytes != seenBytes;
    seenBytes = bytes;
    speed.sample(now, bytes);
    return more;
  }

  /// Sets the size of a result that only becomes available when the job ends.
  void setResultSize(long bytes) {
    resultBytes = bytes;
  }

  /// Builds the job's progress report, including an estimate of the remaining time.
  ///
  /// @param mayRunMoreTasks whether more tasks may run
  /// @param usableSlots the number of slots that this job can expect to use
  JobProgress progress(
      Job job, long revision, StageRun stage, boolean mayRunMoreTasks, long now, int usableSlots) {
    long total = stage.totalBytes();
    long done = job.state() == JobState.SUCCEEDED ? total : stage.bytesDone();
    Optional<Remaining> remaining =
        mayRunMoreTasks
            ? RemainingTimeEstimator.remaining(
                total - done + laterBytes(stage),
                stage.paces(now),
                stage.expectedPaceSamples(),
                Math.min(usableSlots, stage.waitingTasks() + stage.runningTasks()))
            : Optional.empty();
    return new JobProgress(
        JobInfo.of(job),
        revision,
        stage.stage(),
        done,
        total,
        stage.finishedTasks(),
        stage.setAsideTasks(),
        stage.tasks(),
        job.state().ended() ? 0 : speed.bytesPerSecond(),
        remaining,
        // A workflow step's input only guides the choice of worker and isn't read as a piece, so a
        // step never counts as stalled.
        job.spec().program().isStep() ? Optional.empty() : stall(stage, now),
        combine instanceof Combine.ConcatenateInOrder ? stage.bytesInOrder() : resultBytes,
        Optional.empty(),
        List.of());
  }

  private static Optional<String> stall(StageRun stage, long now) {
    return stage
        .stall(now)
        .map(stall ->
            "task %s has read nothing for %s s"
                .formatted(
                    new TaskId(stage.stage(), stall.task()), stall.nanos() / NANOS_PER_SECOND));
  }

  /// Estimates how many bytes the job's later stages will read.
  private long laterBytes(StageRun stage) {
    return combine instanceof Combine.Stages stages
        ? Math.max(0, stages.plan().passes() - stage.stage()) * stage.totalBytes()
        : 0;
  }
}
