package dev.millrace.client.remote;

import dev.millrace.base.SandboxLevel;
import dev.millrace.client.Admin;
import dev.millrace.client.ClusterAdmin;
import dev.millrace.client.api.AdminJson;
import dev.millrace.client.api.ClusterJson;
import dev.millrace.client.api.JsonObject;
import dev.millrace.http.client.Call;
import dev.millrace.model.DiskInfo;
import dev.millrace.model.NodeInfo;
import dev.millrace.model.ScrubSummary;
import dev.millrace.model.cluster.LedgerReport;
import java.util.List;

/// Implements `Admin` by calling a node's HTTP API.
final class RemoteAdmin implements Admin {
  private final NodeDispatcher api;

  RemoteAdmin(NodeDispatcher api) {
    this.api = api;
  }

  @Override
  public List<NodeInfo> nodes() {
    return api.json(Call.of("GET", ApiClient.path("nodes"))).objects("nodes", AdminJson::node);
  }

  @Override
  public DiskInfo addDisk(String path) {
    return AdminJson.disk(
        api.ownNode()
            .json(Call.of("POST", ApiClient.path("disks")), new JsonObject().with("path", path)));
  }

  @Override
  public void removeDisk(String path) {
    api.ownNode().json(Call.of("DELETE", ApiClient.path("disks").with("path", path)));
  }

  @Override
  public LedgerReport ledger(boolean current) {
    return ClusterJson.ledger(
        api.json(
            Call.of("GET", ApiClient.path("ledger").with("current", Boolean.toString(current)))));
  }

  @Override
  public KeyRotation rotateKey() {
    return AdminJson.rotation(
        api.json(Call.of("POST", ApiClient.path("keys").segment("rotate")), new JsonObject()));
  }

  @Override
  public ScrubSummary scrub() {
    return AdminJson.scrub(
        api.idempotent(Call.of("POST", ApiClient.path("scrub")), new JsonObject()));
  }

  @Override
  public List<NodeScrub> scrubAll() {
    return api.idempotent(Call.of("POST", ApiClient.path("scrub").segment("all")), new JsonObject())
        .objects("nodes", AdminJson::nodeScrub);
  }

  @Override
  public ClusterAdmin cluster() {
    return new RemoteCluster(api);
  }

  @Override
  public Checkup doctor() {
    return AdminJson.checkup(api.json(Call.of("GET", ApiClient.path("doctor"))));
  }

  @Override
  public void acceptSandboxLevel(SandboxLevel level) {
    var _ =
        api.ownNode()
            .json(
                Call.of("POST", ApiClient.path("sandbox").segment("accept")),
                new JsonObject().with("level", level.label()));
  }
}
