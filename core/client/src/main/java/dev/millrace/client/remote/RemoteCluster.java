package dev.millrace.client.remote;

import dev.millrace.client.ClusterAdmin;
import dev.millrace.client.api.ApiNames;
import dev.millrace.client.api.ClientJson;
import dev.millrace.client.api.ClusterJson;
import dev.millrace.client.api.JsonObject;
import dev.millrace.client.api.ListJson;
import dev.millrace.client.api.MonitorJson;
import dev.millrace.client.api.WorkJson;
import dev.millrace.http.client.Call;
import dev.millrace.http.client.Target;
import dev.millrace.model.Bucket;
import dev.millrace.model.BucketName;
import dev.millrace.model.NodeId;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.cluster.BalancerStatus;
import dev.millrace.model.cluster.ClientKey;
import dev.millrace.model.cluster.ClientRight;
import dev.millrace.model.cluster.ClusterStatus;
import dev.millrace.model.cluster.IssuedKey;
import dev.millrace.model.cluster.MonitorStatus;
import dev.millrace.model.cluster.Role;
import dev.millrace.model.cluster.TokenInfo;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Implements `ClusterAdmin` by calling a node's HTTP API.
final class RemoteCluster implements ClusterAdmin {
  private final NodeDispatcher api;

  RemoteCluster(NodeDispatcher api) {
    this.api = api;
  }

  @Override
  public Optional<ClusterStatus> status() {
    JsonObject json = api.json(Call.of("GET", Target.of(ApiNames.CLUSTER)));
    // A standalone node's response has no list of nodes.
    return json.has("nodes") ? Optional.of(ClusterJson.status(json)) : Optional.empty();
  }

  @Override
  public String createToken(Set<Role> roles, int uses, Duration lifetime) {
    JsonObject body =
        new JsonObject()
            .withTexts("roles", Role.names(roles))
            .with("uses", uses)
            .with("lifeMillis", lifetime.toMillis());
    return api.json(Call.of("POST", path("tokens")), body).text("token");
  }

  @Override
  public List<TokenInfo> tokens() {
    return api.json(Call.of("GET", path("tokens"))).objects("tokens", ClusterJson::token);
  }

  @Override
  public void revokeToken(String id) {
    api.json(Call.of("DELETE", path("tokens").with("id", id)));
  }

  @Override
  public IssuedKey issueClientKey(String name, Set<ClientRight> rights) {
    JsonObject body =
        new JsonObject().with("name", name).withTexts("rights", ClientRight.names(rights));
    return ClientJson.issued(api.json(Call.of("POST", path("clients")), body));
  }

  @Override
  public List<ClientKey> clientKeys() {
    return api.json(Call.of("GET", path("clients"))).objects("clients", ClientJson::key);
  }

  @Override
  public void revokeClientKey(String id) {
    api.json(Call.of("DELETE", path("clients").with("id", id)));
  }

  @Override
  public void addMasters(List<NodeId> nodes) {
    api.idempotent(
        Call.of("POST", path("masters")),
        new JsonObject().withTexts("nodes", nodes.stream().map(NodeId::toString).toList()));
  }

  @Override
  public void removeMaster(NodeId node) {
    api.json(Call.of("DELETE", path("masters").segment(node.toString())));
  }

  @Override
  public void drain(NodeId node) {
    api.idempotent(
        Call.of("POST", path("nodes").segment(node.toString()).segment("drain")), new JsonObject());
  }

  @Override
  public void remove(NodeId node, Removal removal) {
    var target =
        path("nodes")
            .segment(node.toString())
            .with("lost", Boolean.toString(removal != Removal.DRAINED));
    api.json(Call.of("DELETE", removal == Removal.FORCED ? target.with("force", "true") : target));
  }

  @Override
  public Bucket setPolicy(BucketName bucket, StoragePolicy policy, boolean fullWrites) {
    return ListJson.bucket(
        api.idempotent(
            Call.of("PUT", path("policies").segment(bucket.value())),
            new JsonObject().with("policy", policy.toString()).with("fullWrites", fullWrites)));
  }

  @Override
  public BalancerStatus balancers() {
    return WorkJson.balancers(api.json(Call.of("GET", path("balancers"))));
  }

  @Override
  public List<MonitorStatus> monitors() {
    return api.json(Call.of("GET", path("monitors"))).objects("monitors", MonitorJson::monitor);
  }

  @Override
  public int finishUpgrade() {
    return api.idempotent(Call.of("POST", path("upgrade")), new JsonObject()).integer("format");
  }

  private static Target path(String segment) {
    return Target.of(ApiNames.CLUSTER).segment(segment);
  }
}
