package dev.millrace.client.api;

import dev.millrace.model.cluster.MonitorStatus;
import dev.millrace.model.cluster.ProcessTable;

/// Converts the status of monitors to and from JSON. A monitor is a supervisor process that
/// restarts the nodes on one machine.
public final class MonitorJson {
  private MonitorJson() {}

  public static JsonObject of(MonitorStatus monitor) {
    return new JsonObject()
        .with("machine", monitor.machine())
        .with("host", monitor.host())
        .with("state", monitor.state().toString())
        .with("pid", monitor.table().pid())
        .withObjects("nodes", monitor.table().processes(), MonitorJson::of);
  }

  private static JsonObject of(ProcessTable.Entry node) {
    return new JsonObject()
        .with("home", node.home())
        .with("state", node.state().toString())
        .with("pid", node.pid())
        .with("restarts", node.restarts())
        .with("note", node.note());
  }

  public static MonitorStatus monitor(JsonObject json) {
    return new MonitorStatus(
        json.text("machine"),
        json.text("host"),
        json.parsed("state", MonitorStatus.State::parse),
        new ProcessTable(json.number("pid"), json.objects("nodes", MonitorJson::node)));
  }

  private static ProcessTable.Entry node(JsonObject json) {
    return new ProcessTable.Entry(
        json.text("home"),
        json.parsed("state", ProcessTable.State::parse),
        json.number("pid"),
        json.integer("restarts"),
        json.text("note"));
  }
}
