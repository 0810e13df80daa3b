package dev.millrace.model.cluster;

import java.util.Set;

/// A join token, which lets new nodes join the cluster with the given roles. The token's secret is
/// not included.
///
/// @param id identifies the token in `millrace token revoke`
/// @param expiresMillis when the token expires, in milliseconds since 1970
public record TokenInfo(String id, Set<Role> roles, int usesLeft, long expiresMillis) {
  public TokenInfo {
    roles = Set.copyOf(roles);
  }
}
