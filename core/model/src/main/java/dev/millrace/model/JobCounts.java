package dev.millrace.model;

import java.util.stream.Stream;

/// How many jobs there are in each state.
public record JobCounts(long accepted, long running, long succeeded, long failed, long cancelled) {
  public static final JobCounts NONE = new JobCounts(0, 0, 0, 0, 0);

  /// Counts the states of jobs.
  public static JobCounts count(Stream<JobState> states) {
    return states.map(state -> NONE.plus(state, 1)).reduce(NONE, JobCounts::plus);
  }

  public long of(JobState state) {
    return switch (state) {
      case ACCEPTED -> accepted;
      case RUNNING -> running;
      case SUCCEEDED -> succeeded;
      case FAILED -> failed;
      case CANCELLED -> cancelled;
    };
  }

  public long unfinished() {
    return accepted + running;
  }

  public long total() {
    return unfinished() + succeeded + failed + cancelled;
  }

  /// These counts with more jobs in one state, or with fewer when `jobs` is negative.
  public JobCounts plus(JobState state, long jobs) {
    return new JobCounts(
        accepted + (state == JobState.ACCEPTED ? jobs : 0),
        running + (state == JobState.RUNNING ? jobs : 0),
        succeeded + (state == JobState.SUCCEEDED ? jobs : 0),
        failed + (state == JobState.FAILED ? jobs : 0),
        cancelled + (state == JobState.CANCELLED ? jobs : 0));
  }

  private JobCounts plus(JobCounts other) {
    return new JobCounts(
        accepted + other.accepted,
        running + other.running,
        succeeded + other.succeeded,
        failed + other.failed,
        cancelled + other.cancelled);
  }
}
