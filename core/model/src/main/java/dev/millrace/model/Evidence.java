package dev.millrace.model;

import java.util.Optional;

/// Records who computed a task's result and whether it has been verified, in a job that uses
/// volunteers. Volunteers are PCs outside the cluster, so their results are checked by computing
/// them again and comparing digests.
///
/// @param digest the digest of everything that the program returned, computed by a cluster member
/// @param volunteer the volunteer that ran the task, or empty if a cluster worker did
/// @param unchecked whether a volunteer's result has not been confirmed by a second computation
public record Evidence(Sha256 digest, Optional<VolunteerId> volunteer, boolean unchecked) {
  public static Evidence of(Sha256 digest) {
    return new Evidence(digest, Optional.empty(), false);
  }
}
