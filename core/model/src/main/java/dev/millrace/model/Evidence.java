package dev.millrace.model;

import java.util.Optional;

/// The verification status of a piece's result, in a job that uses volunteers.
///
/// @param digest the digest of everything that the program returned, computed by a cluster member
/// @param volunteer the volunteer that computed the piece, or empty if a cluster worker did
/// @param unchecked whether a volunteer's result has not been confirmed by a second computation
public record Evidence(Sha256 digest, Optional<VolunteerId> volunteer, boolean unchecked) {
  public static Evidence of(Sha256 digest) {
    return new Evidence(digest, Optional.empty(), false);
  }
}
