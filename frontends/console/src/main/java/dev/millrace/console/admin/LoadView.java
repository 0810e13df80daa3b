package dev.millrace.console.admin;

import dev.millrace.client.operation.ResourceOperations;
import dev.millrace.client.operation.ResourceOperations.MachineLoad;
import dev.millrace.client.operation.ResourceOperations.ResourceQuery;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Formats;
import dev.millrace.model.cluster.ResourceSample;
import java.util.Comparator;
import java.util.List;

/// The Machines page for people who aren't administrators. It shows how busy each machine is, so
/// that they can see why a job is waiting, but not whose jobs are running.
public record LoadView(List<MachineLoad> machines) {
  static LoadView of(ConsoleRequest request) {
    return new LoadView(
        request.call(ResourceOperations.LIST_LOAD, ResourceQuery.CURRENT).machines().stream()
            .sorted(Comparator.comparing(it -> it.resources().machine()))
            .toList());
  }

  /// Returns the number of occupied task slots. Tasks take turns in a worker's slots, so a machine
  /// can have more unfinished tasks than slots.
  public static int busySlots(MachineLoad machine) {
    return Math.min(
        machine.slots().orElse(0),
        machine.resources().current().map(ResourceSample::runningTasks).orElse(0));
  }

  public String status(Formats formats) {
    if (machines.stream().anyMatch(it -> it.slots().isEmpty())) {
      return "The number of free task slots is not known right now.";
    }
    List<MachineLoad> responding =
        machines.stream().filter(it -> it.resources().error().isEmpty()).toList();
    int slots = responding.stream().mapToInt(it -> it.slots().orElse(0)).sum();
    int busy = responding.stream().mapToInt(LoadView::busySlots).sum();
    if (slots == 0) {
      return "No machine is available to run jobs.";
    }
    return "%d of %s busy.%s"
        .formatted(
            busy,
            formats.count(slots, "task slot"),
            busy < slots ? "" : " New jobs wait for their turn.");
  }
}
