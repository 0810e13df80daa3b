package dev.millrace.net.storage;

import java.util.Optional;

/// Supplies the hourly keys with which one storage node verifies chunk access tokens. Thread-safe.
@FunctionalInterface
public interface TokenKeys {
  /// Returns the key with this number, or empty if the node doesn't have it and can't obtain it.
  ///
  /// @throws dev.millrace.base.MillraceException UNAVAILABLE if no master can be asked for it
  Optional<TokenKey> key(int number);
}
