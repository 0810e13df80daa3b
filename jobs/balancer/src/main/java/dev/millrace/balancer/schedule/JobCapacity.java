package dev.millrace.balancer.schedule;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.WithFiles;
import java.util.Collection;
import java.util.List;

/// Limits how much work the balancer (job scheduler) can have in progress at once, because all of
/// it is held on the heap. A new job is refused only once a limit has been reached, so the last
/// accepted job can exceed it.
final class JobCapacity {
  static final int MAX_JOBS = 10_000;

  /// The limit on the inputs of all jobs together. Each input has a name and a label in memory.
  static final int MAX_INPUTS = 300_000;

  /// The limit on the text of all programs. Data derived from the text may take twenty times as
  /// much memory.
  static final long MAX_PROGRAM_BYTES = 4 * ByteUnits.MIB;

  /// The limit on the total size of all input names and labels.
  static final long MAX_NAME_BYTES = 24 * ByteUnits.MIB;

  /// The limit on the text of programs that mount many extra files with `--with`. These programs
  /// have a separate budget, so that a few of them can't lock out all other jobs.
  static final long MAX_FILE_LIST_BYTES = 8 * ByteUnits.MIB;

  private JobCapacity() {}

  /// Refuses a further job with many `--with` files when the running ones have used up their
  /// budget.
  ///
  /// @throws MillraceException BUSY
  static void checkFileLists(Collection<LiveJob> jobs) {
    List<LiveJob> large = jobs.stream().filter(JobCapacity::hasManyFiles).toList();
    if (large.stream().mapToLong(live -> live.programBytes).sum() >= MAX_FILE_LIST_BYTES) {
      throw new MillraceException(
          ErrorCode.BUSY,
          "job: %s jobs with large --with folders are already running: submit it again later"
              .formatted(large.size()));
    }
  }

  private static boolean hasManyFiles(LiveJob live) {
    return WithFiles.areMany(live.program.program());
  }

  /// Rejects a new job if any of the limits has been reached.
  ///
  /// @param jobs the jobs in progress
  /// @throws MillraceException BUSY
  static void check(Collection<LiveJob> jobs) {
    int inputs = 0;
    long programBytes = 0;
    long nameBytes = 0;
    for (LiveJob live : jobs) {
      inputs += live.layout.inputs();
      programBytes += hasManyFiles(live) ? 0 : live.programBytes;
      nameBytes += live.nameBytes;
    }
    if (jobs.size() >= MAX_JOBS
        || inputs >= MAX_INPUTS
        || programBytes >= MAX_PROGRAM_BYTES
        || nameBytes >= MAX_NAME_BYTES) {
      throw new MillraceException(
          ErrorCode.BUSY,
          "job: %s jobs with %s inputs, %s of arguments and %s of names are in progress: submit it again later"
              .formatted(
                  jobs.size(),
                  inputs,
                  ByteUnits.format(programBytes),
                  ByteUnits.format(nameBytes)));
    }
  }
}
