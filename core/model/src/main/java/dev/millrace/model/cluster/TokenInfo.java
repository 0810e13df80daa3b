package dev.millrace.model.cluster;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/// A join token, which lets new nodes join the cluster with the given roles. The token's secret is
/// not included.
///
/// @param id identifies the token in `millrace token revoke`
/// @param expiresMillis when the token expires, in milliseconds since 1970
public record TokenInfo(String id, Set<Role> roles, int usesLeft, long expiresMillis) {
  public TokenInfo {
    // The API lists the roles in this order.
    roles = Collections.unmodifiableSet(new TreeSet<>(roles));
  }
}
