package dev.millrace.gateway;

import dev.millrace.client.ClusterAdmin;
import dev.millrace.client.ClusterAdmin.Removal;
import dev.millrace.client.api.ClientJson;
import dev.millrace.client.api.ClusterJson;
import dev.millrace.client.api.JsonObject;
import dev.millrace.client.api.ListJson;
import dev.millrace.client.api.MonitorJson;
import dev.millrace.client.api.WorkJson;
import dev.millrace.client.operation.Operation;
import dev.millrace.gateway.RouteSchema.Body;
import dev.millrace.gateway.RouteSchema.ResponseSchema;
import dev.millrace.gateway.schema.ClusterSchemas;
import dev.millrace.gateway.schema.FileSchemas;
import dev.millrace.http.Exchange;
import dev.millrace.http.Response;
import dev.millrace.model.NodeId;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.cluster.ClientRight;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The HTTP routes for the administration of a cluster. `ROUTES` describes each route and names its
/// handler, which calls [ClusterAdmin]. A handler's `path` holds the values of the placeholders in
/// the route's path, such as `{node}`.
final class ClusterRoutes {
  static final List<CustomRoute<ClusterRoutes>> ROUTES =
      List.of(
          RouteSchema.of(
                  "get-cluster", "GET /cluster", "Shows the nodes, the masters and the problems")
              .responds(
                  ResponseSchema.of(
                      200,
                      "The cluster state, or {} on a standalone node",
                      Body.json(ClusterSchemas.Status.class),
                      Body.json(Operation.None.class)))
              .handledBy(ClusterRoutes::status),
          RouteSchema.of(
                  "set-policy", "PUT /cluster/policies/{bucket}", "Sets a bucket's storage policy")
              .takes(ClusterSchemas.NewPolicy.class)
              .responds(FileSchemas.Bucket.class)
              .handledBy(ClusterRoutes::setPolicy),
          RouteSchema.of("get-balancers", "GET /cluster/balancers", "Shows the balancers")
              .responds(ClusterSchemas.Balancers.class)
              .handledBy(ClusterRoutes::balancers),
          RouteSchema.of("list-monitors", "GET /cluster/monitors", "Lists the monitors")
              .responds(ClusterSchemas.Monitors.class)
              .handledBy(ClusterRoutes::monitors),
          RouteSchema.of(
                  "finish-upgrade",
                  "POST /cluster/upgrade",
                  "Finishes an upgrade by enabling the newest data format")
              .responds(ClusterSchemas.Upgraded.class)
              .handledBy(ClusterRoutes::finishUpgrade),
          RouteSchema.of("list-join-tokens", "GET /cluster/tokens", "Lists join tokens")
              .responds(ClusterSchemas.Tokens.class)
              .handledBy(ClusterRoutes::tokens),
          RouteSchema.of("create-join-token", "POST /cluster/tokens", "Creates a join token")
              .takes(ClusterSchemas.NewToken.class)
              .responds(ClusterSchemas.IssuedToken.class)
              .handledBy(ClusterRoutes::createToken),
          RouteSchema.of("revoke-join-token", "DELETE /cluster/tokens", "Revokes a join token")
              .requiredQuery("id", "The id of the token")
              .respondsNoContent()
              .handledBy(ClusterRoutes::revokeToken),
          RouteSchema.of("list-client-keys", "GET /cluster/clients", "Lists ZeroMQ client keys")
              .responds(ClusterSchemas.ClientKeys.class)
              .handledBy(ClusterRoutes::clientKeys),
          RouteSchema.of(
                  "create-client-key", "POST /cluster/clients", "Creates a ZeroMQ client key")
              .takes(ClusterSchemas.NewClientKey.class)
              .responds(ClusterSchemas.KeyFile.class)
              .handledBy(ClusterRoutes::issueClientKey),
          RouteSchema.of(
                  "revoke-client-key", "DELETE /cluster/clients", "Revokes a ZeroMQ client key")
              .requiredQuery("id", "The id of the key")
              .respondsNoContent()
              .handledBy(ClusterRoutes::revokeClientKey),
          RouteSchema.of("add-masters", "POST /cluster/masters", "Promotes nodes to masters")
              .takes(ClusterSchemas.NewMasters.class)
              .respondsNoContent()
              .handledBy(ClusterRoutes::addMasters),
          RouteSchema.of("remove-master", "DELETE /cluster/masters/{node}", "Removes a master")
              .respondsNoContent()
              .handledBy(ClusterRoutes::removeMaster),
          RouteSchema.of("drain-node", "POST /cluster/nodes/{node}/drain", "Starts draining a node")
              .respondsNoContent()
              .handledBy(ClusterRoutes::drain),
          RouteSchema.of(
                  "remove-node", "DELETE /cluster/nodes/{node}", "Permanently removes a node")
              .query("lost", boolean.class, "Confirms that the node is permanently lost")
              .query(
                  "force",
                  boolean.class,
                  "Removes the node even if it is running or holds the only copy of a file")
              .respondsNoContent()
              .handledBy(ClusterRoutes::remove));

  private final ClusterAdmin cluster;

  ClusterRoutes(ClusterAdmin cluster) {
    this.cluster = cluster;
  }

  private void status(Exchange exchange, Map<String, String> path) {
    Json.respond(exchange, cluster.status().map(ClusterJson::of).orElseGet(JsonObject::new));
  }

  private void setPolicy(Exchange exchange, Map<String, String> path) {
    JsonObject body = readBodyWithFields(exchange, "policy", "fullWrites");
    Json.respond(
        exchange,
        ListJson.of(
            cluster.setPolicy(
                BucketRoutes.bucket(path),
                body.parsed("policy", StoragePolicy::parse),
                body.flag("fullWrites"))));
  }

  private void balancers(Exchange exchange, Map<String, String> path) {
    Json.respond(exchange, WorkJson.of(cluster.balancers()));
  }

  private void monitors(Exchange exchange, Map<String, String> path) {
    Json.respond(
        exchange, new JsonObject().withObjects("monitors", cluster.monitors(), MonitorJson::of));
  }

  private void finishUpgrade(Exchange exchange, Map<String, String> path) {
    var _ = readBodyWithFields(exchange);
    Json.respond(exchange, new JsonObject().with("format", cluster.finishUpgrade()));
  }

  private void tokens(Exchange exchange, Map<String, String> path) {
    Json.respond(
        exchange, new JsonObject().withObjects("tokens", cluster.tokens(), ClusterJson::of));
  }

  private void createToken(Exchange exchange, Map<String, String> path) {
    JsonObject body = readBodyWithFields(exchange, "roles", "uses", "lifeMillis");
    String token =
        cluster.createToken(
            ClusterJson.roles(body),
            body.integer("uses"),
            Duration.ofMillis(body.number("lifeMillis")));
    Json.respond(exchange, new JsonObject().with("token", token));
  }

  private void revokeToken(Exchange exchange, Map<String, String> path) {
    cluster.revokeToken(exchange.query().required("id"));
    exchange.respond(Response.empty());
  }

  private void clientKeys(Exchange exchange, Map<String, String> path) {
    Json.respond(
        exchange, new JsonObject().withObjects("clients", cluster.clientKeys(), ClientJson::of));
  }

  private void issueClientKey(Exchange exchange, Map<String, String> path) {
    JsonObject body = readBodyWithFields(exchange, "name", "rights");
    Set<ClientRight> rights = ClientRight.parseAll(body.texts("rights"));
    Json.respond(exchange, ClientJson.of(cluster.issueClientKey(body.text("name"), rights)));
  }

  private void revokeClientKey(Exchange exchange, Map<String, String> path) {
    cluster.revokeClientKey(exchange.query().required("id"));
    exchange.respond(Response.empty());
  }

  private void addMasters(Exchange exchange, Map<String, String> path) {
    cluster.addMasters(
        readBodyWithFields(exchange, "nodes").texts("nodes").stream().map(NodeId::parse).toList());
    exchange.respond(Response.empty());
  }

  private void removeMaster(Exchange exchange, Map<String, String> path) {
    cluster.removeMaster(node(path));
    exchange.respond(Response.empty());
  }

  private void drain(Exchange exchange, Map<String, String> path) {
    var _ = readBodyWithFields(exchange);
    cluster.drain(node(path));
    exchange.respond(Response.empty());
  }

  private void remove(Exchange exchange, Map<String, String> path) {
    // By default, the node must have been drained: its data has moved to other nodes.
    Removal unforced = exchange.query().flag("lost") ? Removal.LOST : Removal.DRAINED;
    cluster.remove(node(path), exchange.query().flag("force") ? Removal.FORCED : unforced);
    exchange.respond(Response.empty());
  }

  private static NodeId node(Map<String, String> path) {
    return NodeId.parse(path.getOrDefault("node", ""));
  }

  /// Reads the JSON body, and rejects any field that isn't listed. Calling it without fields
  /// therefore checks that the body has none.
  private static JsonObject readBodyWithFields(Exchange exchange, String... fields) {
    return Json.read(exchange, Json.REQUEST_BYTES).allow(Set.of(fields));
  }
}
