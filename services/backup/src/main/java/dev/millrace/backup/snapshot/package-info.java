/// Creates, verifies, repairs and prunes the snapshots in one target.
///
/// Start with `SnapshotWriter`, which exports a checkpoint of the catalog and has `ChunkCopy` add
/// the chunks that the target lacks. `TargetRepair` finishes each run, `Verification` reads the
/// data back, and `Pruning` removes old snapshots. Each of them starts with a `TargetInspection` of
/// the target.
///
/// A snapshot's file is written last, and only `Repacking` deletes packs. A file that can't be read
/// is never assumed to be lost.
@NullMarked
package dev.millrace.backup.snapshot;

import org.jspecify.annotations.NullMarked;
