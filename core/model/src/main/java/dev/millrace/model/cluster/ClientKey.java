package dev.millrace.model.cluster;

import dev.millrace.base.Bytes;
import dev.millrace.model.NodeId;
import java.util.Set;

/// The cluster's record of a client key, which programs use to connect to a gateway's control port.
///
/// @param id the sender id in the programs' messages
/// @param name need not be unique
/// @param publicKey the 32-byte CURVE public key
public record ClientKey(NodeId id, String name, Set<ClientRight> rights, Bytes publicKey) {
  public ClientKey {
    rights = Set.copyOf(rights);
  }
}
