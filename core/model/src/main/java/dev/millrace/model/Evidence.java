package dev.millrace.model;

import java.util.Optional;

/// What is known about the truth of a piece's result, in a job with volunteers.
///
/// @param digest of all that the program returned. A member of the cluster computes it
/// @param volunteer who computed the piece; absent for the cluster's own workers
/// @param unchecked whether no second computation has confirmed a volunteer's result
public record Evidence(Sha256 digest, Optional<VolunteerId> volunteer, boolean unchecked) {
  public static Evidence of(Sha256 digest) {
    return new Evidence(digest, Optional.empty(), false);
  }
}
