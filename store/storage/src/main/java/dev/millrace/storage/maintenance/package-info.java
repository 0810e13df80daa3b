/// The background maintenance of a node's chunks.
///
/// Start with `Maintenance`, which schedules the tasks. `GarbageCollector` frees the chunks that
/// the catalog lists as garbage, and `OrphanSweep` deletes chunks whose writer never committed
/// them. Both run only on a standalone node, and normally wait before deleting, to protect readers
/// and writers that are still running. `Scrubber` verifies all stored data, and gets replacements
/// for damaged chunks from `MemberRepair`. Compaction is scheduled here, but implemented in
/// `dev.millrace.volumes`.
@NullMarked
package dev.millrace.storage.maintenance;

import org.jspecify.annotations.NullMarked;
