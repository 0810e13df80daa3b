package dev.millrace.gateway;

import static dev.millrace.gateway.OperationRoute.route;
import static dev.millrace.gateway.OperationRoute.routeWithoutContent;

import dev.millrace.client.Admin;
import dev.millrace.client.api.AdminOperations;
import dev.millrace.client.api.AdminOperations.Nodes;
import dev.millrace.client.api.AdminOperations.ScrubOfNode;
import dev.millrace.client.api.AdminOperations.Scrubs;
import dev.millrace.client.api.ApiNames;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The HTTP routes with which an administrator manages disks, keys and the sandbox, runs a scrub
/// (an integrity check of all stored data), and reads the ledger (the counts of file versions that
/// lack copies).
final class AdminRoutes {
  /// The paths that each cluster node handles itself, instead of leaving them to the leader.
  static final Set<String> NODE_LOCAL_PATHS =
      Stream.of(
              AdminOperations.SCRUB,
              AdminOperations.ADD_DISK,
              AdminOperations.DOCTOR,
              AdminOperations.ACCEPT_LEVEL)
          .map(operation -> ApiNames.ROOT + operation.path())
          .collect(Collectors.toUnmodifiableSet());

  static final List<GroupRoute<Admin>> ROUTES =
      List.of(
          route(AdminOperations.LIST_NODES, (admin, _) -> new Nodes(admin.nodes())),
          route(AdminOperations.ADD_DISK, (admin, it) -> admin.addDisk(it.path())),
          routeWithoutContent(
              AdminOperations.REMOVE_DISK, (admin, it) -> admin.removeDisk(it.path())),
          route(AdminOperations.LEDGER, (admin, it) -> admin.ledger(it.current())),
          route(AdminOperations.ROTATE_KEY, (admin, _) -> admin.rotateKey()),
          route(AdminOperations.SCRUB, (admin, _) -> admin.scrub()),
          route(
              AdminOperations.SCRUB_ALL,
              (admin, _) -> new Scrubs(admin.scrubAll().stream().map(ScrubOfNode::of).toList())),
          route(AdminOperations.DOCTOR, (admin, _) -> admin.doctor()),
          route(
              AdminOperations.ACCEPT_LEVEL,
              (admin, it) -> {
                admin.acceptSandboxLevel(it.level());
                return it;
              }));

  private AdminRoutes() {}
}
