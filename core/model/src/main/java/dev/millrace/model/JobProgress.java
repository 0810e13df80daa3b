package dev.millrace.model;

import java.util.List;
import java.util.Optional;

/// The current progress of a job, for people.
///
/// @param job without the versions of its `--with` files if there are more than 1,000, because
///   progress is polled and listed. The job's `Explanation` has them all
/// @param revision grows with every change; pass it to wait for the next change
/// @param stage the stage that runs, 0 for the pieces of the input. Bytes and pieces are those of
///   this stage
/// @param inputBytesDone of `inputBytesTotal`, counted when a piece is finished or reports
/// @param piecesDone of `piecesTotal`
/// @param piecesFailed of `piecesTotal`, those that failed for good
/// @param bytesPerSecond over the last seconds; 0 before the first report
/// @param remaining absent while there are not enough figures for an estimate
/// @param stall names a task that has read nothing for a minute
/// @param outputBytes the bytes at the beginning of the answer that can be read already. For an
///   answer that consists of files: all bytes, once they are published
/// @param spread absent on one machine, except while the job waits for memory or cores
/// @param notes what people should know about the runs of a command, from the end of its job on.
///   The answer to a request says which outputs were up to date
@SuppressWarnings("InlineMeSuggester") // the deprecated constructors stay for good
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

  /// @deprecated Use the canonical constructor.
  @Deprecated(since = "0.6.0")
  public JobProgress(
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
      Optional<JobSpread> spread) {
    this(
        job,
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
        spread,
        List.of());
  }

  /// @deprecated Use the canonical constructor.
  @Deprecated(since = "0.6.0")
  public JobProgress(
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
      long outputBytes) {
    this(
        job,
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
        Optional.empty());
  }

  private static JobInfo withoutVersions(JobInfo job) {
    JobSpec spec = job.spec();
    ProgramSettings settings = spec.program().settings();
    List<WithFiles> paths =
        settings.with().stream().map(it -> new WithFiles(it.bucket(), it.path())).toList();
    return new JobInfo(
        job.id(),
        new JobSpec(
            spec.program().with(settings.withFiles(paths)),
            List.of(),
            List.of(),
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

  public JobProgress with(JobSpread over) {
    return with(job, Optional.of(over), notes);
  }

  public JobProgress with(JobInfo other) {
    return with(other, spread, notes);
  }

  public JobProgress withNotes(List<String> others) {
    return with(job, spread, others);
  }

  private JobProgress with(JobInfo other, Optional<JobSpread> over, List<String> said) {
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
        over,
        said);
  }

  /// The share of volunteers so far. The result is absent for a job that does not use them.
  public Optional<VolunteerWork> volunteers() {
    return job.spec().options().volunteers().wanted()
        ? job.provenance().map(Provenance::volunteers)
        : Optional.empty();
  }

  /// The resources that the machine can't limit for the job's programs, such as `processors`.
  public List<String> notLimited() {
    return job.provenance().map(Provenance::notLimited).orElse(List.of());
  }
}
