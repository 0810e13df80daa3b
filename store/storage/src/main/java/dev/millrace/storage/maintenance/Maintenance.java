package dev.millrace.storage.maintenance;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.net.Registration;
import dev.millrace.net.duty.Duties;
import dev.millrace.net.duty.Duty;
import dev.millrace.net.duty.DutyRun;
import dev.millrace.volumes.Disks;

/// Starts the background tasks that maintain a node's chunks. Closing a returned registration waits
/// for work in progress, so the store can safely be closed afterwards.
public final class Maintenance {
  private Maintenance() {}

  /// Starts all maintenance tasks of a standalone node, which include compaction.
  ///
  /// @param collector frees the chunks that no file version uses any more
  /// @param sweep deletes the chunks whose writer died before committing them
  /// @param scrubber reads and verifies the stored chunks
  /// @param duties runs background tasks, each on the schedule that its `Duty` defines
  public static Registration start(
      GarbageCollector collector,
      OrphanSweep sweep,
      Scrubber scrubber,
      Disks store,
      Duties duties) {
    return Registration.of(
        duties.start(Duty.MACHINE_GARBAGE, collector::collect),
        startCompaction(store, duties),
        duties.start(Duty.ORPHANS, sweep::sweepNextRound),
        duties.startEach(Duty.MACHINE_SCRUB, scrubber::rounds));
  }

  /// Starts the task that rewrites volume files to reclaim the space of freed chunks.
  public static Registration startCompaction(Disks store, Duties duties) {
    return duties.start(
        Duty.COMPACTION,
        () -> {
          if (store.compact(DutyRun::progressed).skipped() > 0) {
            throw new MillraceException(
                ErrorCode.IO_ERROR,
                "compaction: some files could not be rewritten: see 'compaction-skipped' in the node's log");
          }
        });
  }
}
