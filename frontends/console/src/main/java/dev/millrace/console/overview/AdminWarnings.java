package dev.millrace.console.overview;

import dev.millrace.console.admin.Machine;
import dev.millrace.console.live.StoreState;
import dev.millrace.model.cluster.Problem;
import java.util.ArrayList;
import java.util.List;

/// Collects the Overview page's warnings for administrators: problems from the store's redundancy
/// report (the ledger), and disks that are nearly full.
final class AdminWarnings {
  private static final int NEARLY_FULL_PERCENT = 95;

  private AdminWarnings() {}

  static List<Problem> of(StoreState state) {
    List<Problem> all = new ArrayList<>();
    state.ledger().stream()
        .flatMap(ledger -> ledger.problems().stream())
        // On a standalone node, skip non-urgent problems (reminders): the page already explains
        // that there is only one copy.
        .filter(it -> state.cluster().isPresent() || !it.reminder())
        .forEach(it -> all.add(new Problem(state.named(it.what()), it.remedy(), it.reminder())));
    for (Machine machine : state.machines()) {
      String name = state.name(machine.id());
      // Skip a machine that is completely full, because the ledger already reports it.
      if (!machine.lost()
          && !full(machine)
          && DiskSpace.of(machine).usedPercent() >= NEARLY_FULL_PERCENT) {
        all.add(
            new Problem(
                name + " is nearly full",
                "delete files and old versions, or add a disk with 'millrace disks add'",
                false));
      }
    }
    return all;
  }

  /// Whether every disk has only its reserved space left, which ordinary writes may not use.
  private static boolean full(Machine machine) {
    return machine.disks().stream().allMatch(it -> it.freeBytes() <= it.headRoomBytes());
  }
}
