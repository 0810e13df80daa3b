package dev.millrace.model;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.ErrorInfo;
import dev.millrace.base.ErrorMessage;
import java.util.List;
import java.util.Optional;

/// A job, as recorded in the catalog.
///
/// @param sessionKey seals the pieces of the answer until they are published. Then only the answer
///   has the key, and this is [WrappedKey#NONE]
/// @param endedMillis 0 until it has ended
/// @param output the published version, when SUCCEEDED with an answer that is one object
/// @param failure `what: why: what to do`, when FAILED or CANCELLED
/// @param failures the first tasks that were set aside; at most [#FAILURES]
/// @param provenance absent for a job from an older version of Millrace, which did not record it
/// @param files the published files, when SUCCEEDED with an answer that consists of files. They are
///   under the output key of the spec
/// @param errorInfo the code and details of `failure`; absent if the job ended before feature
///   format 13
public record Job(
    JobId id,
    JobSpec spec,
    JobState state,
    long createdMillis,
    long endedMillis,
    WrappedKey sessionKey,
    Optional<VersionId> output,
    Optional<String> failure,
    List<TaskFailure> failures,
    Optional<Provenance> provenance,
    Optional<JobFiles> files,
    Optional<ErrorInfo> errorInfo) {
  /// How many failed tasks a job's record describes.
  public static final int FAILURES = 16;

  /// Covers the grace period after SIGTERM, a slow worker, and clocks that differ.
  private static final long STOPPING_MILLIS = 60_000;

  public Job {
    failures = List.copyOf(failures);
  }

  /// Creates a job without an [ErrorInfo].
  public Job(
      JobId id,
      JobSpec spec,
      JobState state,
      long createdMillis,
      long endedMillis,
      WrappedKey sessionKey,
      Optional<VersionId> output,
      Optional<String> failure,
      List<TaskFailure> failures,
      Optional<Provenance> provenance,
      Optional<JobFiles> files) {
    this(
        id,
        spec,
        state,
        createdMillis,
        endedMillis,
        sessionKey,
        output,
        failure,
        failures,
        provenance,
        files,
        Optional.empty());
  }

  /// Whether it has ended so recently that its commands may still be handling SIGTERM, and have yet
  /// to store their logs.
  public boolean mayHaveStoppingRuns(long nowMillis) {
    return (state == JobState.CANCELLED || state == JobState.FAILED)
        && spec.program().startsProcesses()
        && nowMillis - endedMillis < STOPPING_MILLIS;
  }

  /// A job as it is accepted.
  public static Job accepted(
      JobId id,
      JobSpec spec,
      long createdMillis,
      WrappedKey sessionKey,
      Optional<Provenance> provenance) {
    return new Job(
        id,
        spec,
        JobState.ACCEPTED,
        createdMillis,
        0,
        sessionKey,
        Optional.empty(),
        Optional.empty(),
        List.of(),
        provenance,
        Optional.empty());
  }

  /// The job with a spec without inputs. Use it to keep or send many jobs, because a job can have a
  /// hundred thousand inputs.
  public Job withoutInputs() {
    return spec.inputs().isEmpty() ? this : with(spec.withoutInputs(), sessionKey, provenance);
  }

  /// The job of a step, with the files that it turned out to read as its inputs.
  public Job withInputs(List<ObjectRef> opened) {
    List<String> labels =
        opened.stream().map(file -> "mr://" + file.bucket() + "/" + file.key()).toList();
    return with(
        new JobSpec(
            spec.program(),
            opened,
            labels,
            spec.outputBucket(),
            spec.outputKey(),
            spec.options(),
            spec.owner()),
        sessionKey,
        provenance);
  }

  /// The job of a committed step whose changes conflicted with others. It keeps its result.
  public Job withConflict(String why) {
    return new Job(
        id,
        spec,
        JobState.FAILED,
        createdMillis,
        endedMillis,
        sessionKey,
        output,
        Optional.of(why),
        failures,
        provenance,
        files,
        Optional.of(
            ErrorInfo.of(ErrorCode.PRECONDITION_FAILED).with(ErrorInfo.REASON, "step-conflict")));
  }

  /// The job after its answer has taken the session key over.
  public Job withoutSessionKey() {
    return with(spec, WrappedKey.NONE, provenance);
  }

  /// The job after it has started, or continues.
  public Job running() {
    return with(JobState.RUNNING, 0, Optional.empty(), List.of());
  }

  /// The job, without an answer, after these tasks were set aside.
  public Job withFailures(List<TaskFailure> setAside) {
    return with(
        state, endedMillis, failure.map(text -> new ErrorMessage(text, errorInfo)), setAside);
  }

  /// The job with the share that volunteers have in its answer.
  public Job with(VolunteerWork work) {
    return with(spec, sessionKey, provenance.map(from -> from.with(work)));
  }

  /// The job with [Provenance#notes].
  public Job withNotes(List<String> notes) {
    return with(spec, sessionKey, provenance.map(from -> from.withNotes(notes)));
  }

  private Job with(JobSpec otherSpec, WrappedKey otherKey, Optional<Provenance> otherProvenance) {
    return new Job(
        id,
        otherSpec,
        state,
        createdMillis,
        endedMillis,
        otherKey,
        output,
        failure,
        failures,
        otherProvenance,
        files,
        errorInfo);
  }

  /// The job without an answer.
  ///
  /// @param end FAILED or CANCELLED
  public Job stopped(JobState end, long atMillis, String why, List<TaskFailure> setAside) {
    return stopped(end, atMillis, new ErrorMessage(why, Optional.empty()), setAside);
  }

  public Job stopped(JobState end, long atMillis, ErrorMessage why, List<TaskFailure> setAside) {
    return with(end, atMillis, Optional.of(why), setAside);
  }

  /// The job as it is stored before feature format 13, which has no [ErrorInfo].
  public Job withoutErrorInfo() {
    List<TaskFailure> plain =
        failures.stream()
            .map(it -> it.with(new ErrorMessage(it.message(), Optional.empty())))
            .toList();
    return new Job(
        id,
        spec,
        state,
        createdMillis,
        endedMillis,
        sessionKey,
        output,
        failure,
        plain,
        provenance,
        files);
  }

  /// The job after one of its inputs was erased: ended, and without its notes and the messages of
  /// its failures.
  public Job redacted(long atMillis) {
    return state == JobState.SUCCEEDED
        ? withNotes(List.of())
        : stopped(
                state.ended() ? state : JobState.CANCELLED,
                state.ended() ? endedMillis : atMillis,
                "job "
                    + id
                    + ": one of its inputs was erased: run it again on the remaining inputs",
                List.of())
            .withoutSessionKey();
  }

  /// The job with an answer that is one object.
  public Job succeeded(long atMillis, VersionId answer, List<NodeId> nodes) {
    return succeeded(atMillis, Optional.of(answer), Optional.empty(), nodes);
  }

  /// The job with an answer that consists of files.
  public Job succeeded(long atMillis, JobFiles answer, List<NodeId> nodes) {
    return succeeded(atMillis, Optional.empty(), Optional.of(answer), nodes);
  }

  private Job succeeded(
      long atMillis, Optional<VersionId> one, Optional<JobFiles> many, List<NodeId> nodes) {
    return new Job(
        id,
        spec,
        JobState.SUCCEEDED,
        createdMillis,
        atMillis,
        sessionKey,
        one,
        Optional.empty(),
        List.of(),
        provenance.map(from -> from.withNodes(nodes)),
        many);
  }

  private Job with(
      JobState now, long atMillis, Optional<ErrorMessage> why, List<TaskFailure> setAside) {
    return new Job(
        id,
        spec,
        now,
        createdMillis,
        atMillis,
        sessionKey,
        Optional.empty(),
        why.map(ErrorMessage::text),
        setAside,
        provenance,
        Optional.empty(),
        why.flatMap(ErrorMessage::info));
  }

  /// The job that computed the answer, when this job reused a recorded answer instead of running.
  public Optional<JobId> reusedFrom() {
    return provenance.flatMap(Provenance::reusedFrom);
  }
}
