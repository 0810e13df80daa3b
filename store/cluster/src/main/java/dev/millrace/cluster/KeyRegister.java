package dev.millrace.cluster;

import dev.millrace.wire.crypto.KeyFingerprint;

/// Reads and changes the catalog's record of which master key (the cluster's root encryption key)
/// is in use. An instance is valid for one Raft term of the leader. Thread-safe.
public interface KeyRegister {
  /// Returns the key in use according to the cluster map. Does not block.
  KeyFingerprint keyInUse();

  /// Confirms that this node is still the leader, and returns the key in use. Afterwards, an
  /// earlier [#useKey] call that failed with an unknown outcome can no longer take effect.
  KeyFingerprint confirmedKeyInUse();

  /// Records a new master key. This revokes all join tokens and client keys, because someone with
  /// the old key could have created them.
  void useKey(KeyFingerprint key);
}
