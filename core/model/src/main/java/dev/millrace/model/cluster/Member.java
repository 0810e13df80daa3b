package dev.millrace.model.cluster;

import dev.millrace.base.Bytes;
import dev.millrace.model.NodeId;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// A node of a cluster, as the cluster map has it.
///
/// @param curveKey its long-lived public key, 32 bytes
/// @param labels `zone`, `rack` and `machine` make its failure domain; others are for people
/// @param generation one more at each start of the node
/// @param tlsKey the public key of all its certificates, in DER; empty where it is not known
@SuppressWarnings("InlineMeSuggester") // the deprecated constructors stay for good
public record Member(
    NodeId id,
    Bytes curveKey,
    Set<Role> roles,
    Map<String, String> labels,
    Addresses addresses,
    int generation,
    Standing standing,
    Liveness liveness,
    Bytes tlsKey) {
  public Member {
    roles = Set.copyOf(roles);
    labels = Map.copyOf(labels);
  }

  /// @deprecated Use the canonical constructor.
  @Deprecated(since = "0.6.0")
  public Member(
      NodeId id,
      Bytes curveKey,
      Set<Role> roles,
      Map<String, String> labels,
      Addresses addresses,
      int generation,
      Standing standing,
      Liveness liveness) {
    this(id, curveKey, roles, labels, addresses, generation, standing, liveness, Bytes.EMPTY);
  }

  public boolean has(Role role) {
    return roles.contains(role);
  }

  public Member withRoles(Set<Role> other) {
    return new Member(
        id, curveKey, other, labels, addresses, generation, standing, liveness, tlsKey);
  }

  public Member with(Standing other) {
    return new Member(id, curveKey, roles, labels, addresses, generation, other, liveness, tlsKey);
  }

  public Member with(Liveness other) {
    return new Member(id, curveKey, roles, labels, addresses, generation, standing, other, tlsKey);
  }

  public String machine() {
    return labels.getOrDefault("machine", id.toString());
  }

  /// The node's failure domain, `zone/rack/machine`. Nodes of one domain fail together.
  public String domain() {
    return labels.getOrDefault("zone", "")
        + "/"
        + labels.getOrDefault("rack", "")
        + "/"
        + machine();
  }

  /// The node's state in one word. Silence is named before a drain.
  public String state() {
    boolean leaving = liveness == Liveness.OPEN && standing != Standing.SERVING;
    return (leaving ? standing.name() : liveness.name()).toLowerCase(Locale.ROOT);
  }
}
