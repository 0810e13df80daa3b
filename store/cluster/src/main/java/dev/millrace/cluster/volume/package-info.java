/// The lifecycle of a cluster's volumes: placement, leases, the census, the ledger, repair and
/// garbage collection. In a cluster, all of it runs on the leader. A volume is a group of chunks
/// stored on the same nodes, its *members*. The *census* finds the chunks that each member lacks,
/// and the *ledger* counts the file versions that therefore have too few copies.
///
/// Start with [dev.millrace.cluster.volume.VolumeController], which connects the parts. When a node
/// is lost, `StorageControl` notices, `Repairs` closes the node's volumes, `RepairPlanner` chooses
/// new members, and `Repair` copies the chunks to them. `Ledger` meanwhile reports the affected
/// versions. A standalone node reuses the census and the ledger through `MachineLedger`.
///
/// In this package, a chunk is *named* if a version or a job references it, and a *stray* is a copy
/// or shard on a node that isn't a member. Two invariants must hold: a volume gets a new epoch (a
/// version number that makes nodes reject older writers) before its members change, and no copy is
/// deleted until the remaining members have been verified.
@NullMarked
package dev.millrace.cluster.volume;

import org.jspecify.annotations.NullMarked;
