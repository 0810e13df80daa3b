/// Shares a worker's slots among tasks by time slicing, so that small and urgent jobs can overtake
/// large ones.
///
/// Start with [dev.millrace.worker.slice.SliceQueue], which makes the decisions and has no threads
/// or clock. [dev.millrace.worker.slice.SliceGate] adds the lock and the waiting. Each task attempt
/// has a `SlotHandle`: it calls `enter` to get a slot, `yieldIfDue` regularly while it computes,
/// and `leave` when it is done. `JobCpuAccounting` charges the time to the attempt's job, which
/// determines its level in `QueueLevels`.
@NullMarked
package dev.millrace.worker.slice;

import org.jspecify.annotations.NullMarked;
