package dev.millrace.model.task;

import dev.millrace.model.VolunteerId;

/// The outcome of verifying one task result from a volunteer (a PC that contributes spare CPU
/// time).
public record VolunteerVerdict(VolunteerId volunteer, Kind kind) {
  public enum Kind {
    /// A second computation gave the same result.
    AGREED,
    /// The result was accepted without a second computation.
    UNCHECKED,
    /// One of the cluster's own workers computed something else.
    WRONG
  }
}
