/// Samples each machine's CPU, memory, disk and network use, for the console and the metrics.
///
/// Start with `ResourceSampler`, which runs on every node and keeps an hour of history, computed
/// from the kernel's `MachineCounters`. A gateway uses `ClusterResources` to collect the samples of
/// all members.
@NullMarked
package dev.millrace.cluster.resources;

import org.jspecify.annotations.NullMarked;
