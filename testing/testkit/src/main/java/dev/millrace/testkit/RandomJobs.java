package dev.millrace.testkit;

import dev.millrace.model.FailureKind;
import dev.millrace.model.Job;
import dev.millrace.model.JobFiles;
import dev.millrace.model.JobOptions;
import dev.millrace.model.JobSpec;
import dev.millrace.model.JobState;
import dev.millrace.model.NodeWork;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Priority;
import dev.millrace.model.Program;
import dev.millrace.model.Provenance;
import dev.millrace.model.RecordedResult;
import dev.millrace.model.TaskFailure;
import dev.millrace.model.TaskLimits;
import dev.millrace.model.VersionId;
import dev.millrace.model.task.AttemptId;
import dev.millrace.model.task.JobHistory;
import dev.millrace.model.task.TaskAttempt;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// Makes random jobs and their parts. Otherwise it works like [RandomNouns].
public final class RandomJobs {
  /// The ways to cut that every format has.
  private static final int RELEASED_UNITS = 4;

  private final RandomNouns nouns;
  private final SplittableRandom random;

  public RandomJobs(RandomNouns nouns) {
    this.nouns = nouns;
    this.random = nouns.random();
  }

  public Program program() {
    if (random.nextBoolean()) {
      return new Program.Instruction(nouns.text(), nouns.some(3, nouns::text));
    }
    return new Program.Executable(
        "run " + nouns.text(),
        new Program.Cut(
            nouns.pick(List.of(Program.Cut.Unit.values()).subList(0, RELEASED_UNITS)),
            nouns.smallNatural(),
            nouns.text()),
        nouns.maybe(() -> "reduce " + nouns.text()),
        random.nextBoolean(),
        nouns.some(2, () -> new Program.Shipped(nouns.text(), nouns.ref())));
  }

  public JobSpec spec() {
    List<ObjectRef> inputs = nouns.some(3, nouns::ref);
    return new JobSpec(
        program(),
        inputs,
        inputs.stream().map(_ -> nouns.text()).toList(),
        nouns.bucketName(),
        nouns.key(),
        random.nextBoolean()
            ? JobOptions.USUAL
            : new JobOptions(
                TaskLimits.USUAL.times(1 + random.nextInt(9)),
                random.nextBoolean(),
                nouns.pick(List.of(Priority.values()))));
  }

  public Provenance provenance() {
    return new Provenance(
        nouns.digest(),
        nouns.maybe(nouns::digest),
        nouns.maybe(nouns::jobId),
        nouns.maybe(nouns::jobId),
        nouns.nodes(),
        nouns.some(2, nouns::text));
  }

  public TaskFailure failure() {
    return new TaskFailure(
        nouns.taskId(),
        nouns.smallNatural(),
        nouns.nodeId(),
        nouns.natural(),
        nouns.natural(),
        nouns.pick(List.of(FailureKind.values())),
        nouns.text(),
        nouns.text());
  }

  public TaskAttempt attempt(int index) {
    return new TaskAttempt(
        index,
        new AttemptId(nouns.smallNatural(), nouns.natural()),
        nouns.taskId(),
        nouns.natural(),
        nouns.natural(),
        nouns.nodeId(),
        nouns.smallNatural(),
        random.nextBoolean(),
        nouns.natural(),
        nouns.natural(),
        nouns.pick(List.of(TaskAttempt.Cause.values())),
        nouns.pick(List.of(TaskAttempt.Outcome.values())),
        nouns.text());
  }

  public NodeWork work() {
    return new NodeWork(
        nouns.nodeId(),
        nouns.smallNatural(),
        nouns.smallNatural(),
        nouns.smallNatural(),
        nouns.natural(),
        nouns.natural(),
        nouns.natural());
  }

  public JobHistory history() {
    return new JobHistory(List.of(attempt(random.nextInt(9)), attempt(9)), List.of(work()));
  }

  public Job job() {
    return new Job(
        nouns.jobId(),
        spec(),
        nouns.pick(List.of(JobState.values())),
        nouns.natural(),
        nouns.natural(),
        nouns.wrappedKey(),
        nouns.maybe(nouns::versionId),
        nouns.maybe(nouns::text),
        nouns.some(3, this::failure),
        nouns.maybe(this::provenance),
        nouns.maybe(() -> new JobFiles(nouns.smallNatural(), nouns.natural())));
  }

  public RecordedResult result() {
    List<VersionId> versions = new ArrayList<>(nouns.some(3, nouns::versionId));
    versions.add(nouns.versionId());
    return new RecordedResult(
        nouns.jobId(),
        program(),
        nouns.digest(),
        nouns.nodes(),
        random.nextBoolean()
            ? new RecordedResult.One(nouns.ref())
            : new RecordedResult.Many(nouns.key(), versions));
  }
}
