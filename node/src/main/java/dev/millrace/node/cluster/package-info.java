/// The parts of a node that are only needed in a cluster.
///
/// Start with [GatewayMillrace], the view of the cluster that a gateway serves. It handles files
/// locally, sends job calls to the primary balancer through [BalancerClient], and forwards cluster
/// administration through [GatewayAdmin] to the leader's [LeaderAdmin]. [ClusterKeys] distributes
/// and rotates the master keys, and [Listeners] chooses the node's addresses.
@NullMarked
package dev.millrace.node.cluster;

import org.jspecify.annotations.NullMarked;
