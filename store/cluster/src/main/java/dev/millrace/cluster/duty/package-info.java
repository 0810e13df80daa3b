/// Monitors the background tasks (duties) of all nodes.
///
/// Start with `ClusterDuties`, which asks each member for the states of its tasks and returns them
/// as `NodeDuties`. `DutyHealth` turns those into problems for `millrace health`, and into alerts.
@NullMarked
package dev.millrace.cluster.duty;

import org.jspecify.annotations.NullMarked;
