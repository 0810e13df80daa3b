package dev.millrace.model;

import java.util.List;
import java.util.Optional;

/// The current progress of a job, for display. A job runs in stages, and each stage's input is
/// divided into *pieces*, one for each task. If the progress is built from the job's catalog record
/// alone, the stage and the input and piece counts are 0.
///
/// @param job the job. It normally lists the exact version of each `--with` file (an extra stored
///   file that the job's command can read). If there are more than 1,000, the versions are omitted
///   to keep progress responses small. The job's `Explanation` has them all
/// @param revision increases with every change. A client passes it with its next progress request
///   to wait for the next change
/// @param stage the running stage, where stage 0 processes the input. The byte and piece counts
///   refer to this stage
/// @param inputBytesDone how much of `inputBytesTotal` is done, updated when a piece finishes or
///   reports progress
/// @param piecesDone how many of `piecesTotal` have finished
/// @param piecesFailed how many of `piecesTotal` have failed permanently
/// @param bytesPerSecond the throughput over the last few seconds, or 0 before the first report
/// @param remaining the estimated time left, absent until there is enough data for an estimate
/// @param stall a description of a task that has read nothing for a minute, if there is one
/// @param outputBytes how many bytes at the start of the result can already be read. If the result
///   consists of files, this is their total size once they are published
/// @param spread how the job is distributed over the nodes. Absent on a single machine, except
///   while the job waits for memory or cores
/// @param notes remarks for the user. In the response to submitting a job, they say which outputs
///   were already up to date. Once the job has ended, they describe how its commands ran
public record JobProgress(
    JobInfo job,
    long revision,
    int stage,
    long inputBytesDone,
    long inputBytesTotal,
    int piecesDone,
    int piecesFailed,
    int piecesTotal,
    long bytesPerSecond,
    Optional<Remaining> remaining,
    Optional<String> stall,
    long outputBytes,
    Optional<JobSpread> spread,
    List<String> notes) {
  public JobProgress {
    job = WithFiles.areMany(job.spec().program()) ? withoutVersions(job) : job;
    notes = List.copyOf(notes);
  }

  /// Returns a copy of the job in which each `--with` option has its path, but no list of versions.
  /// The copy has no inputs or labels, because a `JobInfo` never includes them.
  private static JobInfo withoutVersions(JobInfo job) {
    JobSpec spec = job.spec();
    ProgramSettings settings = spec.program().settings();
    List<WithFiles> paths =
        settings.with().stream().map(it -> new WithFiles(it.bucket(), it.path())).toList();
    return new JobInfo(
        job.id(),
        new JobSpec(
            spec.program().with(settings.withFiles(paths)),
            /* inputs= */ List.of(),
            /* labels= */ List.of(),
            spec.outputBucket(),
            spec.outputKey(),
            spec.options(),
            spec.owner()),
        job.state(),
        job.createdMillis(),
        job.endedMillis(),
        job.output(),
        job.failure(),
        job.failures(),
        job.provenance(),
        job.files(),
        job.errorInfo());
  }

  public JobProgress with(JobSpread newSpread) {
    return with(job, Optional.of(newSpread), notes);
  }

  public JobProgress with(JobInfo other) {
    return with(other, spread, notes);
  }

  public JobProgress withNotes(List<String> others) {
    return with(job, spread, others);
  }

  private JobProgress with(JobInfo other, Optional<JobSpread> newSpread, List<String> newNotes) {
    return new JobProgress(
        other,
        revision,
        stage,
        inputBytesDone,
        inputBytesTotal,
        piecesDone,
        piecesFailed,
        piecesTotal,
        bytesPerSecond,
        remaining,
        stall,
        outputBytes,
        newSpread,
        newNotes);
  }

  /// Returns the work that volunteers (PCs that contribute spare CPU time) have done so far, or
  /// empty if the job doesn't use volunteers.
  public Optional<VolunteerWork> volunteers() {
    return job.spec().options().volunteers().wanted()
        ? job.provenance().map(Provenance::volunteers)
        : Optional.empty();
  }

  /// Returns the resources whose limits the machine couldn't enforce for the job's programs, such
  /// as `processors` (CPU).
  public List<String> notLimited() {
    return job.provenance().map(Provenance::notLimited).orElse(List.of());
  }
}
