package dev.millrace.gateway.schema;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.millrace.base.ErrorInfo;
import dev.millrace.base.SandboxLevel;
import dev.millrace.client.Jobs.JobRequest.Reuse;
import dev.millrace.gateway.schema.FileSchemas.Reference;
import dev.millrace.model.FailureKind;
import dev.millrace.model.JobState;
import dev.millrace.model.Overwrite;
import dev.millrace.model.Priority;
import dev.millrace.model.Program;
import dev.millrace.model.VolunteerUse;
import dev.millrace.model.task.TaskAttempt;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Describes the JSON of jobs, their programs and their task attempts for the OpenAPI document.
/// These records are never instantiated: `JsonSchemas` derives a schema from each, in which every
/// component is a JSON field. A piece is the part of a job's input that one task processes, and a
/// step is a workflow container that runs as a job.
public final class JobSchemas {
  /// A request to start a job. A client adds a `needsRelease…` field if the request uses a feature
  /// of that release. An older node rejects the unknown field, instead of misreading the request.
  public record NewJob(
      Either<Instruction, Either<Command, NewStep>> program,
      Optional<List<Reference>> inputs,
      Optional<List<String>> labels,
      Optional<List<Map<String, String>>> rows,
      Optional<List<Prefix>> prefixes,
      Optional<String> outputBucket,
      Optional<String> outputKey,
      Optional<NewOptions> options,
      Optional<Reuse> reuse,
      Optional<Boolean> prune,
      Optional<Owner> owner,
      @JsonProperty("needsRelease0.2") Optional<Boolean> needsRelease,
      @JsonProperty("needsRelease0.3") Optional<Boolean> needsRelease03,
      @JsonProperty("needsRelease0.4") Optional<Boolean> needsRelease04,
      @JsonProperty("needsRelease0.5") Optional<Boolean> needsRelease05,
      @JsonProperty("needsRelease0.6") Optional<Boolean> needsRelease06,
      @JsonProperty("needsRelease0.7") Optional<Boolean> needsRelease07) {}

  record Instruction(
      String instruction,
      List<String> arguments,
      Optional<Boolean> each,
      Optional<Boolean> unpack) {}

  record Command(
      String command,
      Optional<Cut> cut,
      Optional<String> reduce,
      Optional<Boolean> byKey,
      Optional<String> keySeparator,
      Optional<String> outputExtension,
      Optional<String> callGroup,
      Optional<Boolean> files,
      Optional<List<Shipped>> shipped,
      Optional<Boolean> each,
      Optional<Boolean> unpack,
      Optional<Boolean> keepHeader,
      Optional<String> headerPrefix,
      Optional<Boolean> keepBraces,
      Optional<Boolean> asFile,
      Optional<List<WithFiles>> with,
      Optional<List<String>> companions,
      Optional<Map<String, String>> environment,
      Optional<Reference> environmentArchive,
      Optional<Boolean> rows,
      Optional<List<Integer>> okStatuses,
      Optional<Step> step) {}

  record NewStep(Step step, Reference environmentArchive) {}

  record Step(
      Optional<String> name,
      Optional<String> run,
      Optional<List<String>> entrypoint,
      Optional<List<String>> arguments,
      Optional<Map<String, String>> variables,
      Optional<String> workingDirectory,
      Optional<Reference> stdin,
      Optional<List<Bind>> binds,
      Optional<List<String>> temporaryDirectories,
      Optional<Integer> leaseSeconds) {}

  record Bind(String path, String bucket, String key, Optional<Boolean> writable) {}

  record StepResult(int exitStatus, long stdoutBytes, long stderrBytes, List<String> changed) {}

  /// Describes how input is split into pieces. It has `unit`, `format` or both.
  record Cut(
      Optional<Program.Cut.Unit> unit,
      Optional<Program.Cut.Unit> format,
      Optional<Integer> headerLines,
      Optional<String> recordStart,
      Optional<String> recordEnd,
      Optional<Integer> recordLines) {}

  record Shipped(String name, Reference content) {}

  record WithFiles(String bucket, String path, Optional<List<Reference>> versions) {}

  record Prefix(
      int before, String bucket, String prefix, String labelHead, Optional<Selection> only) {}

  record Selection(String name, boolean wildcards, List<String> include, List<String> exclude) {}

  record NewOptions(
      Optional<Limits> limits,
      Optional<List<Selection>> localFolders,
      Optional<VolunteerUse> volunteers,
      Optional<Boolean> unsandboxed,
      Optional<Priority> priority,
      Optional<Overwrite.Mode> overwrite,
      Optional<Long> cutoff,
      Optional<String> rerunOf) {}

  record Options(
      Optional<SandboxLevel> sandboxLevel,
      Optional<Boolean> trusted,
      Optional<Limits> limits,
      Optional<VolunteerUse> volunteers,
      Optional<Boolean> unsandboxed,
      Optional<Priority> priority,
      Optional<Overwrite.Mode> overwrite,
      Optional<Long> cutoff,
      Optional<String> rerunOf) {}

  record Limits(
      Optional<Long> memoryBytes,
      Optional<Integer> processes,
      Optional<Integer> milliCores,
      Optional<Long> scratchBytes,
      Optional<Long> outputBytes,
      Optional<Long> timeMillis) {}

  record Owner(String id, String name) {}

  public record Progress(
      Job job,
      long revision,
      int stage,
      long inputBytesDone,
      long inputBytesTotal,
      int piecesDone,
      int piecesFailed,
      int piecesTotal,
      long bytesPerSecond,
      Optional<Long> remainingMillis,
      Optional<Long> remainingLeastMillis,
      Optional<Long> remainingMostMillis,
      Optional<String> stall,
      long outputBytes,
      Optional<Spread> spread,
      Optional<List<String>> notes) {}

  public record JobList(List<Progress> jobs, Optional<Boolean> last) {}

  public record JobCounts(
      long accepted, long running, long succeeded, long failed, long cancelled) {}

  record Job(
      String id,
      Optional<Owner> owner,
      JobState state,
      Either<Instruction, Command> program,
      String outputBucket,
      String outputKey,
      Options options,
      long createdMillis,
      long endedMillis,
      Optional<String> output,
      Optional<String> failure,
      List<TaskFailure> failures,
      Optional<Provenance> provenance,
      Optional<PublishedFiles> files,
      Optional<StepResult> stepResult,
      Optional<ErrorInfo> errorInfo) {}

  record TaskFailure(
      int stage,
      int task,
      int attempt,
      String node,
      long inputOffset,
      long inputBytes,
      FailureKind kind,
      String message,
      String log,
      Optional<ErrorInfo> errorInfo) {}

  record Provenance(
      String programDigest,
      Optional<String> result,
      Optional<String> reusedFrom,
      Optional<String> tookFrom,
      List<String> nodes,
      List<String> notLimited,
      Optional<Integer> volunteerPieces,
      Optional<Integer> uncheckedPieces) {}

  record PublishedFiles(int count, long sizeBytes) {}

  record Spread(
      List<NodeWork> nodes, int slots, Optional<String> waiting, Optional<String> restriction) {}

  record NodeWork(
      String node,
      int attempts,
      int running,
      int finished,
      long inputBytes,
      long localBytes,
      long busyMillis) {}

  public record Attempts(
      List<Attempt> attempts,
      List<NodeWork> nodes,
      Optional<Integer> next,
      Optional<JobUsage> usage) {}

  record JobUsage(long cpuMicros, long peakMemoryBytes) {}

  public record RunningTasks(List<RunningTask> tasks) {}

  record RunningTask(
      String id,
      String task,
      int attempt,
      String node,
      String input,
      long elapsedMillis,
      Optional<Long> cpuMillis,
      Optional<Integer> cpuPercent,
      Optional<Long> memoryBytes,
      LogRange log) {}

  record LogRange(long offset, String base64, List<LogInput> inputs) {}

  record LogInput(long offset, String input) {}

  public record LogLine(
      String task, int attempt, String input, long offset, long skippedBytes, String text) {}

  record Attempt(
      int index,
      long epoch,
      long number,
      String task,
      long inputOffset,
      long inputBytes,
      String node,
      int slot,
      boolean local,
      long startedMillis,
      long elapsedMillis,
      TaskAttempt.Cause cause,
      TaskAttempt.Outcome outcome,
      String detail) {}

  public record Origin(
      Job job, Job computed, int inputCount, List<Input> inputs, List<Ancestor> ancestors) {}

  record Input(
      String bucket,
      String key,
      Optional<String> version,
      String label,
      Optional<Long> sizeBytes) {}

  record Ancestor(String job, boolean whole) {}

  public record Capacity(List<WorkerCapacity> workers) {}

  record WorkerCapacity(long memoryBytes, int milliCores) {}

  public record Instructions(List<InstructionInfo> instructions) {}

  record InstructionInfo(
      String name,
      String usage,
      String description,
      boolean files,
      String example,
      List<InstructionOption> options) {}

  record InstructionOption(
      String name,
      String letter,
      String called,
      OptionUse use,
      @JsonProperty("default") String defaultValue,
      String description,
      OptionType type,
      Optional<Integer> least,
      Optional<Integer> most,
      Optional<List<String>> choices) {}

  enum OptionUse {
    OPTIONAL,
    REQUIRED,
    REPEATED,
    WORD
  }

  enum OptionType {
    FLAG,
    NUMBER,
    CHOICE,
    TEXT
  }

  private JobSchemas() {}
}
