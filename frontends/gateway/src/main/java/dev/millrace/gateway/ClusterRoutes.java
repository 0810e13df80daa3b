package dev.millrace.gateway;

import static dev.millrace.gateway.OperationRoute.route;
import static dev.millrace.gateway.OperationRoute.routeWithoutContent;

import dev.millrace.client.ClusterAdmin;
import dev.millrace.client.api.AdminOperations;
import dev.millrace.client.api.AdminOperations.ClientKeys;
import dev.millrace.client.api.AdminOperations.IssuedToken;
import dev.millrace.client.api.AdminOperations.ListedKey;
import dev.millrace.client.api.AdminOperations.Tokens;
import dev.millrace.client.api.AdminOperations.Upgraded;
import dev.millrace.client.api.ClusterJson;
import dev.millrace.client.api.JsonObject;
import dev.millrace.client.api.ListJson;
import dev.millrace.client.api.MonitorJson;
import dev.millrace.client.operation.Operation;
import dev.millrace.gateway.RouteSchema.Body;
import dev.millrace.gateway.RouteSchema.ResponseSchema;
import dev.millrace.gateway.schema.ClusterSchemas;
import dev.millrace.gateway.schema.FileSchemas;
import dev.millrace.http.Exchange;
import dev.millrace.model.StoragePolicy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The HTTP routes for the administration of a cluster.
final class ClusterRoutes {
  static final List<GroupRoute<ClusterAdmin>> ROUTES =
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
          route(AdminOperations.BALANCERS, (cluster, _) -> cluster.balancers()),
          RouteSchema.of("list-monitors", "GET /cluster/monitors", "Lists the monitors")
              .responds(ClusterSchemas.Monitors.class)
              .handledBy(ClusterRoutes::monitors),
          route(
              AdminOperations.FINISH_UPGRADE,
              (cluster, _) -> new Upgraded(cluster.finishUpgrade())),
          route(AdminOperations.LIST_TOKENS, (cluster, _) -> new Tokens(cluster.tokens())),
          route(
              AdminOperations.CREATE_TOKEN,
              (cluster, it) ->
                  new IssuedToken(
                      cluster.createToken(
                          it.roles(), it.uses(), Duration.ofMillis(it.lifeMillis())))),
          routeWithoutContent(
              AdminOperations.REVOKE_TOKEN, (cluster, it) -> cluster.revokeToken(it.id())),
          route(
              AdminOperations.LIST_CLIENT_KEYS,
              (cluster, _) ->
                  new ClientKeys(cluster.clientKeys().stream().map(ListedKey::of).toList())),
          route(
              AdminOperations.CREATE_CLIENT_KEY,
              (cluster, it) -> cluster.issueClientKey(it.name(), it.rights())),
          routeWithoutContent(
              AdminOperations.REVOKE_CLIENT_KEY, (cluster, it) -> cluster.revokeClientKey(it.id())),
          routeWithoutContent(
              AdminOperations.ADD_MASTERS, (cluster, it) -> cluster.addMasters(it.nodes())),
          routeWithoutContent(
              AdminOperations.REMOVE_MASTER, (cluster, it) -> cluster.removeMaster(it.node())),
          routeWithoutContent(
              AdminOperations.DRAIN_NODE, (cluster, it) -> cluster.drain(it.node())),
          routeWithoutContent(
              AdminOperations.REMOVE_NODE,
              (cluster, it) -> cluster.remove(it.node(), it.toRemoval())));

  private ClusterRoutes() {}

  private static void status(ClusterAdmin cluster, Exchange exchange, Map<String, String> path) {
    Json.respond(exchange, cluster.status().map(ClusterJson::of).orElseGet(JsonObject::new));
  }

  private static void setPolicy(ClusterAdmin cluster, Exchange exchange, Map<String, String> path) {
    JsonObject body = Json.read(exchange, Json.REQUEST_BYTES).allow(Set.of("policy", "fullWrites"));
    Json.respond(
        exchange,
        ListJson.of(
            cluster.setPolicy(
                BucketRoutes.bucket(path),
                body.parsed("policy", StoragePolicy::parse),
                body.flag("fullWrites"))));
  }

  private static void monitors(ClusterAdmin cluster, Exchange exchange, Map<String, String> path) {
    Json.respond(
        exchange, new JsonObject().withObjects("monitors", cluster.monitors(), MonitorJson::of));
  }
}
