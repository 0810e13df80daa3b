package dev.millrace.wire.peer;

import dev.millrace.model.cluster.Role;
import java.util.Set;

/// The services that nodes offer each other. Each defines its port, whether only the leader offers
/// it, and which roles may call it. Any other call is rejected.
public enum Service {
  /// Commands and queries of the catalog.
  CATALOG(Port.DATA, false),
  /// Calls from balancers (job schedulers): for the primary's lease, the keys of tasks, and the
  /// part of the catalog that jobs need.
  BALANCERS(Port.DATA, true),
  /// Calls between masters, for terms, read indexes, voter membership and the certificate
  /// authorities.
  MASTERS(Port.DATA, false),
  /// The master keys.
  KEYS(Port.DATA, true),
  /// Calls from any member to the leader, for reports, the cluster map and the member's own keys.
  MEMBERS(Port.DATA, true),
  /// Calls between members to measure their network link and compare their clocks.
  LINES(Port.DATA, false),
  /// Leases of volumes and tokens for chunks, for nodes that read and write files.
  LEASES(Port.DATA, true),

  /// The catalog data that a task needs. Most calls also require a `WorkPermit`, which proves that
  /// the caller was assigned work on the job.
  TASK_DATA(Port.DATA, true),

  /// Calls from the leader to a node, of at most 64 KiB each way.
  ORDERS(Port.CONTROL, false),
  /// Calls from the leader to a node that are too large or too slow for [#ORDERS].
  BULK_ORDERS(Port.DATA, false),
  /// Calls from the primary balancer to workers. Callers of this service may also send
  /// `worker_request` to the control port.
  TASKS(Port.DATA, false),
  /// API requests that a gateway forwards to the node that can handle them. A node also accepts
  /// them under its own certificate, from commands that have access to its data directory.
  API(Port.DATA, false);

  /// The transport that carries a service's calls.
  public enum Port {
    /// ZeroMQ with CURVE.
    CONTROL,
    /// HTTP with mutual TLS.
    DATA
  }

  private final Port port;
  private final boolean atLeader;

  Service(Port port, boolean atLeader) {
    this.port = port;
    this.atLeader = atLeader;
  }

  public Port port() {
    return port;
  }

  /// Whether only the leading master offers it.
  public boolean atLeader() {
    return atLeader;
  }

  /// Whether a member with these roles may call it.
  public boolean admits(Set<Role> roles) {
    return switch (this) {
      case TASKS -> roles.contains(Role.MASTER) || roles.contains(Role.BALANCER);
      case MEMBERS, LINES -> true;
      case BALANCERS -> roles.contains(Role.MASTER) || roles.contains(Role.BALANCER);
      case LEASES, TASK_DATA -> roles.contains(Role.WORKER) || KEYS.admits(roles);
      case CATALOG, KEYS, API -> roles.contains(Role.MASTER) || roles.contains(Role.GATEWAY);

      case MASTERS, ORDERS, BULK_ORDERS -> roles.contains(Role.MASTER);
    };
  }
}
