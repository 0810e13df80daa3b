package dev.millrace.console.admin;

import static dev.millrace.base.MillraceException.invalid;

import dev.millrace.client.Admin;
import dev.millrace.client.ClusterAdmin;
import dev.millrace.client.ClusterAdmin.Removal;
import dev.millrace.client.operation.VolunteerOperations;
import dev.millrace.console.frame.Confirmation;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Routes;
import dev.millrace.model.NodeId;
import dev.millrace.model.cluster.ClusterStatus;
import dev.millrace.model.cluster.Role;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The page Machines: adding, draining, removing and scrubbing them.
public final class MachinePages {
  static final String PATH = "/machines";

  private static final Set<Role> USUAL_ROLES =
      Set.of(Role.STORAGE, Role.GATEWAY, Role.BALANCER, Role.WORKER);

  public record View(
      List<Machine> machines,
      boolean cluster,
      Optional<BackgroundScrub.State> scrub,
      List<VolunteerOperations.Volunteer> volunteers) {}

  private MachinePages() {}

  public static void addTo(Routes routes) {
    var scrub = new BackgroundScrub();
    routes.get(
        PATH,
        request -> {
          Optional<ClusterStatus> status = cluster(request).status();
          request.page(
              "admin/machines",
              new View(
                  machines(request.millrace().admin(), status),
                  status.isPresent(),
                  scrub.last(),
                  VolunteerPages.all(request).volunteers()));
        });
    routes.post(PATH + "/add", MachinePages::add);
    routes.post(
        PATH + "/scrub",
        request -> {
          scrub.start(request.millrace().admin(), request.clock().currentMillis());
          request.done("The check of all stored bytes has begun.", PATH);
        });
    routes.get(PATH + "/{id}/drain", MachinePages::askToDrain);
    routes.post(
        PATH + "/{id}/drain",
        request -> {
          cluster(request).drain(NodeId.parse(request.path("id")));
          request.done("The machine is handing over its files.", PATH);
        });
    routes.get(PATH + "/{id}/remove", MachinePages::askToRemove);
    routes.post(
        PATH + "/{id}/remove",
        request -> {
          cluster(request)
              .remove(
                  NodeId.parse(request.path("id")),
                  request.query().checked("lost") ? Removal.LOST : Removal.DRAINED);
          request.done("Removed the machine.", PATH);
        });
  }

  /// All nodes, by name.
  public static List<Machine> machines(Admin admin, Optional<ClusterStatus> status) {
    return status
        .map(it -> it.nodes().stream().map(node -> Machine.of(node, it)))
        .orElseGet(() -> admin.nodes().stream().map(node -> Machine.of(node, admin.sandboxLevel())))
        .sorted(Comparator.comparing(Machine::name))
        .toList();
  }

  /// A machine by itself has to found a cluster first, and the dialog says how.
  private static void add(ConsoleRequest request) {
    ClusterAdmin cluster = cluster(request);
    request.dialog(
        "admin/add-machine",
        cluster
            .status()
            .map(_ ->
                "millrace up --join " + cluster.createToken(USUAL_ROLES, 1, Duration.ofHours(1))));
  }

  private static void askToDrain(ConsoleRequest request) {
    Machine machine = find(request);
    new Confirmation(
            "Drain " + machine.name() + "?",
            "Its files move to the other machines, and stay readable meanwhile. It gets no new files. Keep it on until it is empty, and then remove it.",
            machine.url() + "/drain",
            "Drain the machine")
        .ask(request);
  }

  private static void askToRemove(ConsoleRequest request) {
    Machine machine = find(request);
    new Confirmation(
            "Remove " + machine.name() + " for good?",
            machine.lost()
                ? "Do this only if it will not come back. Its copies are rebuilt from the other machines. If it has the last copy of a file, it is not removed."
                : "It leaves the cluster, and can't come back with its present home. A machine that still holds files must be drained first.",
            machine.url() + (machine.lost() ? "/remove?lost" : "/remove"),
            "Remove the machine")
        .ask(request);
  }

  private static Machine find(ConsoleRequest request) {
    NodeId id = NodeId.parse(request.path("id"));
    return machines(request.millrace().admin(), cluster(request).status()).stream()
        .filter(it -> it.id().equals(id))
        .findFirst()
        .orElseThrow(() -> invalid("machine " + id.brief() + ": not a member: reload the page"));
  }

  private static ClusterAdmin cluster(ConsoleRequest request) {
    return request.millrace().admin().cluster();
  }
}
