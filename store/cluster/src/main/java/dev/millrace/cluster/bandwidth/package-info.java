/// Measures the network links between the members of a cluster.
///
/// `BandwidthMeter` runs a measurement between two nodes on request. `NetworkLinkProbe` runs in the
/// background to detect whether this node's own link ("line") is slow. It times small transfers
/// with `ProbeTransfers`, and uses `TrafficCounter` to tell a slow link from one that other traffic
/// is saturating.
@NullMarked
package dev.millrace.cluster.bandwidth;

import org.jspecify.annotations.NullMarked;
