package dev.millrace.gateway;

import dev.millrace.base.SandboxLevel;
import dev.millrace.client.Admin;
import dev.millrace.client.api.AdminJson;
import dev.millrace.client.api.ApiNames;
import dev.millrace.client.api.ClusterJson;
import dev.millrace.client.api.JsonObject;
import dev.millrace.gateway.schema.AdminSchemas;
import dev.millrace.gateway.schema.ClusterSchemas;
import dev.millrace.http.Exchange;
import dev.millrace.http.Response;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The HTTP routes with which an administrator manages disks, keys and the sandbox, runs a scrub
/// (an integrity check of all stored data), and reads the ledger (the counts of file versions that
/// lack copies).
final class AdminRoutes {
  private static final String SCRUB = ApiNames.ROOT + "/scrub";
  private static final String DISKS = ApiNames.ROOT + "/disks";
  private static final String DOCTOR = ApiNames.ROOT + "/doctor";
  private static final String ACCEPT_LEVEL = ApiNames.ROOT + "/sandbox/accept";

  /// The paths that each cluster node handles itself, instead of leaving them to the leader.
  static final Set<String> NODE_LOCAL_PATHS = Set.of(SCRUB, DISKS, DOCTOR, ACCEPT_LEVEL);

  static final List<CustomRoute<AdminRoutes>> ROUTES =
      List.of(
          RouteSchema.of("list-nodes", "GET /nodes", "Shows the node that handles the request")
              .responds(AdminSchemas.Nodes.class)
              .handledBy(AdminRoutes::nodes),
          RouteSchema.at(
                  "add-disk", "POST", DISKS, "Adds a disk to the node that handles the request")
              .takes(AdminSchemas.NewDisk.class)
              .responds(AdminSchemas.Disk.class)
              .handledBy(AdminRoutes::addDisk),
          RouteSchema.at(
                  "remove-disk",
                  "DELETE",
                  DISKS,
                  "Removes a missing disk from the node that handles the request")
              .requiredQuery("path", "The disk's path")
              .respondsNoContent()
              .handledBy(AdminRoutes::removeDisk),
          RouteSchema.of("ledger", "GET /ledger", "Counts file versions by redundancy state")
              .query(
                  "current",
                  boolean.class,
                  "Check the disks first, and wait for the count to finish")
              .responds(ClusterSchemas.Ledger.class)
              .handledBy(AdminRoutes::ledger),
          RouteSchema.of("rotate-key", "POST /keys/rotate", "Rotates the master key")
              .responds(AdminSchemas.KeyRotation.class)
              .handledBy(AdminRoutes::rotateKey),
          RouteSchema.at(
                  "scrub",
                  "POST",
                  SCRUB,
                  "Verifies the chunks of the node that handles the request")
              .responds(AdminSchemas.Scrub.class)
              .handledBy(AdminRoutes::scrub),
          RouteSchema.of("scrub-all", "POST /scrub/all", "Verifies the chunks of all nodes")
              .responds(AdminSchemas.Scrubs.class)
              .handledBy(AdminRoutes::scrubAll),
          RouteSchema.at(
                  "doctor", "GET", DOCTOR, "Tests the sandbox of the node that handles the request")
              .responds(AdminSchemas.Checkup.class)
              .handledBy(AdminRoutes::doctor),
          RouteSchema.at(
                  "accept-sandbox-level",
                  "POST",
                  ACCEPT_LEVEL,
                  "Accepts a lower sandbox level on the node that handles the request")
              .takes(AdminSchemas.AcceptedLevel.class)
              .responds(AdminSchemas.AcceptedLevel.class)
              .handledBy(AdminRoutes::acceptLevel));

  private final Admin admin;

  AdminRoutes(Admin admin) {
    this.admin = admin;
  }

  private void nodes(Exchange exchange, Map<String, String> path) {
    Json.respond(exchange, new JsonObject().withObjects("nodes", admin.nodes(), AdminJson::of));
  }

  private void addDisk(Exchange exchange, Map<String, String> path) {
    JsonObject body = Json.read(exchange, Json.REQUEST_BYTES).allow(Set.of("path"));
    Json.respond(exchange, AdminJson.of(admin.addDisk(body.text("path"))));
  }

  private void removeDisk(Exchange exchange, Map<String, String> path) {
    admin.removeDisk(exchange.query().required("path"));
    exchange.respond(Response.empty());
  }

  private void ledger(Exchange exchange, Map<String, String> path) {
    Json.respond(exchange, ClusterJson.of(admin.ledger(exchange.query().flag("current"))));
  }

  private void rotateKey(Exchange exchange, Map<String, String> path) {
    // This route and the scrub routes take no fields. They read the body only to reject any.
    var _ = Json.read(exchange, Json.REQUEST_BYTES).allow(Set.of());
    Json.respond(exchange, AdminJson.of(admin.rotateKey()));
  }

  private void scrub(Exchange exchange, Map<String, String> path) {
    var _ = Json.read(exchange, Json.REQUEST_BYTES).allow(Set.of());
    Json.respond(exchange, AdminJson.of(admin.scrub()));
  }

  private void scrubAll(Exchange exchange, Map<String, String> path) {
    var _ = Json.read(exchange, Json.REQUEST_BYTES).allow(Set.of());
    Json.respond(exchange, new JsonObject().withObjects("nodes", admin.scrubAll(), AdminJson::of));
  }

  private void doctor(Exchange exchange, Map<String, String> path) {
    Json.respond(exchange, AdminJson.of(admin.doctor()));
  }

  private void acceptLevel(Exchange exchange, Map<String, String> path) {
    SandboxLevel level =
        AdminJson.sandboxLevel(Json.read(exchange, Json.REQUEST_BYTES).allow(Set.of("level")));
    admin.acceptSandboxLevel(level);
    Json.respond(exchange, new JsonObject().with("level", level.label()));
  }
}
