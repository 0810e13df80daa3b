package dev.millrace.model;

/// The state of a job. It goes from ACCEPTED to RUNNING, and then to one of the three ended states.
/// An ACCEPTED job can also end directly. A job that reuses a whole result starts as SUCCEEDED, and
/// `millrace retry --failed` sets a FAILED job to RUNNING again.
public enum JobState {
  ACCEPTED,
  RUNNING,
  SUCCEEDED,
  FAILED,
  CANCELLED;

  public boolean ended() {
    return switch (this) {
      case ACCEPTED, RUNNING -> false;
      case SUCCEEDED, FAILED, CANCELLED -> true;
    };
  }
}
