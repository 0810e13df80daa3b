/// Runs the catalog as a Raft group. This is the only package that imports Apache Ratis.
///
/// Start with `RaftCatalog`, the catalog of a standalone node. In a cluster, `ReplicatedCatalog`
/// wraps it: `VoterMembership` keeps the master among the voters, and `LeaderTerm` has a quorum
/// confirm the leader before each query. Commands take the first of these paths, and queries the
/// second:
///
/// ```
/// caller → CommandBatcher → RaftServer (log, fdatasync) → CatalogStateMachine → tables → caller
/// caller → tables → caller
/// ```
///
/// A master must never vote after forgetting part of its log or an earlier vote. If its files are
/// damaged, missing or copied, it rejoins under a new *incarnation* instead. The catalog's folder
/// contains:
///
/// ```
/// identity              whose catalog this is (FolderIdentity)
/// db/                   the tables, which may lag behind the log on disk
/// checkpoints/T_I/      the tables after entry I of term T; the newest is kept
/// raft/GROUP/current/   Ratis' log segments and its vote
/// ```
@NullMarked
package dev.millrace.catalog.raft;

import org.jspecify.annotations.NullMarked;
