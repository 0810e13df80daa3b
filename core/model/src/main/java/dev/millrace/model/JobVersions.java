package dev.millrace.model;

import dev.millrace.base.Check;
import dev.millrace.base.Id128;
import java.util.Optional;

/// The ids of the versions that a job makes. They are computed from the job's id. So a job that
/// continues after a restart or an upgrade publishes the same versions.
///
/// The upper half of such an id is that of the job's id, which contains its time. The lower half is
/// the random half of the job's id, combined by exclusive or with a 64-bit number:
///
/// ```
/// | 0 (8) | stage + 1 (8) | file + 1 (16) | attempt (8) | task (24) |
/// ```
///
/// A field that does not apply is 0, so the answer has the id of the job itself. The numbers of one
/// job are all different, and so are its versions. Versions of different jobs differ like any two
/// random ids.
///
/// The layout is a format, because a replica that replays the log must compute the same ids as the
/// others. Jobs of older nodes may have files with other ids, which are in the results of their
/// tasks.
public final class JobVersions {
  private static final int NUMBER_BITS = 56;
  private static final int STAGE_SHIFT = 48;
  private static final int FILE_SHIFT = 32;
  private static final int ATTEMPT_SHIFT = 24;

  private JobVersions() {}

  /// The id of an answer that is one object.
  public static VersionId answer(JobId job) {
    return new VersionId(job.value());
  }

  /// The id of what the tasks of a stage write for the next stage.
  public static VersionId ofStage(JobId job, int stage) {
    return with(job.value(), field(stage + 1, 8) << STAGE_SHIFT);
  }

  /// The id of a file that a task wrote, for an answer that consists of files. Two attempts of a
  /// task need not write the same files, so their files have different ids. `catalog rebuild`
  /// treats all chunks with one id as one version.
  ///
  /// @param task of the first stage
  /// @param attempt from 1
  /// @param index among the files of this attempt, from 0
  public static VersionId ofFile(JobId job, int task, int attempt, int index) {
    long number = field(attempt, 8) << ATTEMPT_SHIFT | field(task, 24);
    return with(job.value(), field(index + 1, 16) << FILE_SHIFT | number);
  }

  /// The id of a file in a reused answer, for a job that does not run.
  ///
  /// @param answer the id that the answer would have as one object
  /// @param index among its files, from 0
  public static VersionId ofGivenFile(VersionId answer, int index) {
    return with(answer.value(), field(index + 1, 16) << FILE_SHIFT);
  }

  /// Whether an id is that of an answer, or one of the other ids of its job.
  public static boolean isDerived(VersionId answer, VersionId version) {
    return answer.value().high() == version.value().high()
        && (answer.value().low() ^ version.value().low()) >>> NUMBER_BITS == 0;
  }

  /// The job that committed a version. A copy knows the job of its original, but has an id of its
  /// own, and so no writer.
  public static Optional<JobId> writer(StoredVersion version) {
    return version.stored().producer().filter(job -> isDerived(answer(job), version.id()));
  }

  /// A value that all ids of one job have in common.
  public static Id128 family(VersionId version) {
    return new Id128(version.value().high(), version.value().low() >>> NUMBER_BITS);
  }

  /// Whether a task may have written this piece of a version.
  public static boolean mayWrite(JobId job, TaskId task, VersionId version, int piece) {
    if (version.equals(answer(job)) || version.equals(ofStage(job, task.stage()))) {
      // A reduction is task 1.0, and numbers its piece after those of the first stage.
      return piece == task.task() || task.equals(new TaskId(1, 0));
    }
    return isFileOf(job, task, version);
  }

  /// Whether [#ofFile] gives this id to a file of a task.
  public static boolean isFileOf(JobId job, TaskId task, VersionId version) {
    long number = job.value().low() ^ version.value().low();
    return isDerived(answer(job), version)
        && number >>> STAGE_SHIFT == 0
        && number >>> FILE_SHIFT != 0
        && task.equals(new TaskId(0, (int) (number % TaskId.TASKS)));
  }

  private static long field(int value, int bits) {
    Check.that(value >= 0 && value < 1 << bits, "%d does not fit into %d bits", value, bits);
    return value;
  }

  private static VersionId with(Id128 job, long number) {
    return new VersionId(new Id128(job.high(), job.low() ^ number));
  }
}
