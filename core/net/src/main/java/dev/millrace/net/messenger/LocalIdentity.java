package dev.millrace.net.messenger;

import dev.millrace.base.Bytes;
import dev.millrace.base.Check;
import dev.millrace.net.trust.Identity;

/// The identity that this process presents to its peers.
///
/// @param secretKey the secret half of the identity's CURVE key pair
/// @param generation increases by one at each start of the node, which distinguishes its
///   connections from those of earlier starts. Between 0 and 2³¹ − 1, or [#NOT_GRANTED]
public record LocalIdentity(Identity identity, Bytes secretKey, int generation) {
  /// The generation of a process whose start the leader has not granted yet. Such a process may be
  /// running on a copy of the node's data directory, so its connections do not replace those of the
  /// real node.
  public static final int NOT_GRANTED = -1;

  /// The session number of all connections of a process whose start is not granted yet.
  static final long NO_SESSION = 0;

  public LocalIdentity {
    Check.that(secretKey.length() == Identity.CURVE_KEY_BYTES, "a key of another length");
    Check.that(generation >= NOT_GRANTED, "generation %d", generation);
  }

  /// Returns a process's first session number. Each later connection attempt adds one, so newer
  /// connections always have higher numbers, even across restarts.
  static long firstSession(int generation) {
    return generation == NOT_GRANTED ? NO_SESSION : ((long) generation << Integer.SIZE) + 1;
  }
}
