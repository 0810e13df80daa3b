package dev.millrace.system.campaign;

import java.util.List;

/// One kind of work that runs under the faults.
interface Workload {
  /// Creates what it needs, and adds its clients. No fault is in force.
  void prepare(Clients clients) throws Exception;

  /// The counts of the journal that show that each of its operations works.
  List<String> required();

  /// Waits for the work that the cluster still has. The clients and the faults have ended.
  default void settle() throws Exception {}

  /// Reports its violations to the journal.
  void check(Inventory stored) throws Exception;

  /// Stops any processes that the workload has started, however the campaign has ended.
  default void stopProcesses() {}
}
