package dev.millrace.gateway.schema;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.millrace.base.ErrorInfo;
import dev.millrace.base.SandboxLevel;
import dev.millrace.client.Jobs.JobRequest.Reuse;
import dev.millrace.model.FailureKind;
import dev.millrace.model.JobOwner;
import dev.millrace.model.JobState;
import dev.millrace.model.NodeWork;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Overwrite;
import dev.millrace.model.Priority;
import dev.millrace.model.Program;
import dev.millrace.model.StepResult;
import dev.millrace.model.VolunteerUse;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Describes the JSON of jobs and their programs for the OpenAPI document. These records are never
/// instantiated: `JsonSchemas` derives a schema from each, in which every component is a JSON
/// field. A job runs in stages, and a piece is the part of a stage's input that one task processes.
/// A step is a workflow container that runs as a job.
public final class JobSchemas {
  /// A request to start a job. The `needsRelease…` fields are accepted and ignored.
  ///
  /// @param labels the name under which each of the `inputs` appears in the result
  /// @param rows the rows of a parameter table. The command runs once for each
  /// @param prefixes further inputs, which are selected by key prefix
  /// @param prune whether to delete earlier outputs whose input files no longer exist
  public record NewJob(
      Either<Instruction, Either<Command, NewStep>> program,
      Optional<List<ObjectRef>> inputs,
      Optional<List<String>> labels,
      Optional<List<Map<String, String>>> rows,
      Optional<List<Prefix>> prefixes,
      Optional<String> outputBucket,
      Optional<String> outputKey,
      Optional<NewOptions> options,
      Optional<Reuse> reuse,
      Optional<Boolean> prune,
      Optional<JobOwner> owner,
      @JsonProperty("needsRelease0.2") Optional<Boolean> needsRelease,
      @JsonProperty("needsRelease0.3") Optional<Boolean> needsRelease03,
      @JsonProperty("needsRelease0.4") Optional<Boolean> needsRelease04,
      @JsonProperty("needsRelease0.5") Optional<Boolean> needsRelease05,
      @JsonProperty("needsRelease0.6") Optional<Boolean> needsRelease06,
      @JsonProperty("needsRelease0.7") Optional<Boolean> needsRelease07,
      @JsonProperty("needsRelease0.8") Optional<Boolean> needsRelease08) {}

  /// A program that a worker provides by name, such as `compress`, as opposed to a shell command.
  ///
  /// @param each whether each input gets its own output
  /// @param unpack whether compressed inputs are decompressed before the program reads them
  record Instruction(
      String instruction,
      List<String> arguments,
      Optional<Boolean> each,
      Optional<Boolean> unpack) {}

  /// A shell command. [JsonSchemas] adds a field for each flag and text that `ProgramSetting`
  /// declares.
  ///
  /// @param reduce a second command, which reads the first command's output
  /// @param files whether the result consists of files rather than the standard output
  /// @param shipped local files that were sent along for the command to use
  /// @param with stored files that every run of the command can read
  /// @param companions the files that accompany each input, such as `a.bam.bai` for `a.bam`
  record Command(
      String command,
      Optional<Cut> cut,
      Optional<String> reduce,
      Optional<Boolean> files,
      Optional<List<Shipped>> shipped,
      Optional<List<WithFiles>> with,
      Optional<List<String>> companions,
      Optional<Map<String, String>> environment,
      Optional<ObjectRef> environmentArchive,
      Optional<List<Integer>> okStatuses,
      Optional<Step> step) {}

  record NewStep(Step step, Optional<ObjectRef> environmentArchive) {}

  record Step(
      Optional<String> name,
      Optional<String> run,
      Optional<List<String>> entrypoint,
      Optional<List<String>> arguments,
      Optional<Map<String, String>> variables,
      Optional<String> workingDirectory,
      Optional<ObjectRef> stdin,
      Optional<List<Bind>> binds,
      Optional<List<String>> temporaryDirectories,
      Optional<Integer> leaseSeconds,
      Optional<List<StepEnvironment>> environments) {}

  /// A stored environment that is mounted read-only at `path` in a step's container.
  record StepEnvironment(String path, ObjectRef archive) {}

  /// A stored file or folder that is mounted at `path` in a step's container.
  record Bind(String path, String bucket, String key, Optional<Boolean> writable) {}

  /// Describes how input is split into pieces. It has `unit`, `format` or both.
  record Cut(
      Optional<Program.Cut.Unit> unit,
      Optional<Program.Cut.Unit> format,
      Optional<Boolean> unsplit,
      Optional<Boolean> exact,
      Optional<Integer> headerLines,
      Optional<String> recordStart,
      Optional<String> recordEnd,
      Optional<Integer> recordLines) {}

  record Shipped(String name, ObjectRef content) {}

  record WithFiles(String bucket, String path, Optional<List<ObjectRef>> versions) {}

  /// The input files under a key prefix.
  ///
  /// @param before how many of the individually listed inputs come before these files
  /// @param labelHead the text that is prepended to each key to form the input's label
  /// @param only a filter that the keys must pass
  record Prefix(
      int before, String bucket, String prefix, String labelHead, Optional<Selection> only) {}

  record Selection(String name, boolean wildcards, List<String> include, List<String> exclude) {}

  /// The options in a request. [Options] has those of an accepted job.
  ///
  /// @param volunteers whether PCs outside the cluster may run the job's tasks
  /// @param cutoff a position in the order of commits. For `overwrite`, a file that was saved after
  ///   it counts as changed
  /// @param rerunOf the id of the job that this job repeats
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

  /// A job and its progress. The counts of input bytes and pieces refer to the running `stage`.
  ///
  /// @param revision increases with every change
  /// @param stall identifies a task that has read nothing for a minute
  /// @param spread how the job is distributed over the nodes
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

  /// One page of the list of jobs.
  ///
  /// @param last whether this is the last page
  public record JobList(List<Progress> jobs, Optional<Boolean> last) {}

  record Job(
      String id,
      Optional<JobOwner> owner,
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

  /// How a job's result was produced.
  ///
  /// @param result the key under which the result is recorded for reuse
  /// @param reusedFrom the earlier job whose whole result was reused
  /// @param tookFrom the earlier job from which the outputs for unchanged inputs were taken
  /// @param notLimited the resources whose limits the job's machine couldn't enforce
  /// @param uncheckedPieces how many of the `volunteerPieces` weren't verified by a second run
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

  /// Where a job's result came from.
  ///
  /// @param computed the job that computed the result: `job` itself, or one whose result it reused
  /// @param inputs the first of that job's `inputCount` inputs
  /// @param ancestors the earlier jobs from which the result derives, nearest first
  public record Origin(
      Job job, Job computed, int inputCount, List<Input> inputs, List<Ancestor> ancestors) {}

  record Input(
      String bucket,
      String key,
      Optional<String> version,
      String label,
      Optional<Long> sizeBytes) {}

  /// @param whole whether that job's entire result was reused, rather than only parts of it
  record Ancestor(String job, boolean whole) {}

  public record Instructions(List<InstructionInfo> instructions) {}

  record InstructionInfo(
      String name,
      String usage,
      String description,
      boolean files,
      String example,
      List<InstructionOption> options) {}

  /// @param letter the option's one-letter form, or empty
  /// @param called the name of the option's value in help texts, such as `CHAR`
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
    /// A positional argument.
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
