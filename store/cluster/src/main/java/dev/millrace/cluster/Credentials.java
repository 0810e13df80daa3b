package dev.millrace.cluster;

import dev.millrace.model.cluster.ClientKey;
import dev.millrace.model.cluster.ClientRight;
import dev.millrace.model.cluster.IssuedKey;
import dev.millrace.model.cluster.Role;
import dev.millrace.model.cluster.TokenInfo;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/// Manages the credentials that the leader issues: join tokens for nodes, and client keys for
/// programs that use the control port. Thread-safe; calls block.
public interface Credentials {
  /// Creates a join token. Only a hash of its secret is stored.
  ///
  /// @return the token text to pass to `millrace up --join`
  String createJoinToken(Set<Role> roles, int uses, Duration lifetime);

  /// The tokens that can still be used.
  List<TokenInfo> joinTokens();

  /// Revokes a join token.
  ///
  /// @throws dev.millrace.base.MillraceException INVALID_ARGUMENT if there is no such token
  void revokeJoinToken(String id);

  /// Creates a client key. Only its public half is stored.
  ///
  /// @throws dev.millrace.base.MillraceException INVALID_ARGUMENT or LIMIT_HIT, or
  ///   PRECONDITION_FAILED while a master may be running a release that would forget the key
  IssuedKey issueClientKey(String name, Set<ClientRight> rights);

  List<ClientKey> clientKeys();

  /// Revokes a client key.
  ///
  /// @param id the key's full or abbreviated id
  /// @throws dev.millrace.base.MillraceException INVALID_ARGUMENT if there is no such key
  void revokeClientKey(String id);
}
