package dev.millrace.balancer.schedule;

import dev.millrace.balancer.run.OutputFileSet;
import dev.millrace.balancer.run.StepReports;
import dev.millrace.base.ErrorMessage;
import dev.millrace.model.FailureKind;
import dev.millrace.model.Step;
import dev.millrace.model.TaskFailure;
import dev.millrace.model.TaskId;
import dev.millrace.model.TaskResult;
import dev.millrace.model.task.AttemptId;
import dev.millrace.model.task.Resources;
import dev.millrace.model.task.TaskAttempt;
import dev.millrace.program.Combine;
import dev.millrace.program.Piece;
import java.util.Optional;

/// The scheduler's record of one *attempt* (an execution of a task on a worker), kept until the
/// worker reports that the attempt has ended. Only the [AttemptTable] modifies it.
final class LiveAttempt {
  final AttemptId id;

  /// The running job that the task belongs to.
  final LiveJob live;

  final TaskId task;
  final Piece piece;
  final WorkerLoad worker;
  final TaskAttempt.Cause cause;

  /// When the attempt's *order* (the message that tells the worker to start it) was sent. Until
  /// then, this is the time when the attempt was created.
  long startedNanos;

  /// The try number that the task was on when this attempt was created.
  final int tryNumber;

  /// Whether workers have already died while running this task, and one more death will make the
  /// task fail. A worker runs only one such attempt at a time, so that a task isn't blamed for
  /// running beside the real culprit.
  final boolean onTrial;

  /// The resources that the worker reserves for the attempt, if it runs a command.
  final Resources demand;

  /// Whether the worker lacked free resources when the attempt was ordered, and hasn't reported it
  /// as running since.
  boolean expectedToWait;

  /// Whether the worker has reported that the attempt is waiting for memory or cores.
  boolean waitsForResources;

  /// Whether the attempt still counts towards its worker's limit on started tasks.
  boolean holdsPlace = true;

  /// Whether the task still needs this attempt's result.
  boolean resultNeeded = true;

  /// Whether the attempt was asked to stop.
  boolean cancelled;

  /// Whether the attempt was computing when its worker stopped responding, and so may have caused
  /// that.
  boolean blamed;

  LiveAttempt(AttemptId id, TaskPlacement.Choice choice, long now) {
    this.id = id;
    this.live = choice.live();
    this.piece = choice.piece();
    this.worker = choice.worker();

    this.startedNanos = now;
    this.task = new TaskId(live.run.stage().stage(), piece.task());
    this.tryNumber = live.run.stage().currentTry(piece.task()).number();
    // The job's resource limits are multiplied by this factor, which is raised after the task has
    // hit one of them.
    int factor = live.run.stage().currentTry(piece.task()).limitFactor();
    this.demand = worker.offer.capacity().shareFor(live.program.options().limits().times(factor));
    this.expectedToWait = !ResourceRule.hasFreeResources(live, worker);
    this.onTrial = live.deathsLeft(piece.task()) == 1;
    // Show a repeated attempt as a TRIAL if it is the last chance for an *unconfined* task: one
    // that can crash its worker, such as a plug-in or an unsandboxed command.
    this.cause =
        switch (choice.cause()) {
          case SUSPECT, RETRY, RESUMED ->
              onTrial && live.run.rule().unconfined() ? TaskAttempt.Cause.TRIAL : choice.cause();
          case FIRST, STRAGGLER, TRIAL, OUTPUT_LOST, ADOPTED, CHECK -> choice.cause();
        };
  }

  boolean isOrderSent() {
    return !live.unsentOrders.containsKey(id);
  }

  boolean computing() {
    return holdsPlace && isOrderSent();
  }

  TaskFailure failure(FailureKind kind, ErrorMessage error, String log) {
    return new TaskFailure(
        task,
        tryNumber,
        worker.node(),
        piece.offset(),
        piece.lengthBytes(),
        kind,
        error.text(),
        log,
        error.info());
  }

  /// Returns the reason why a result is invalid for this attempt, if there is one.
  Optional<String> rejectionReason(TaskResult result) {
    if (!result.id().equals(task) || !result.node().equals(worker.node())) {
      return Optional.of("names another task or node");
    }
    if (result.inputOffset() != piece.offset() || result.inputBytes() != piece.lengthBytes()) {
      return Optional.of("is for other bytes than were ordered");
    }
    Optional<Step> step = live.job.spec().program().settings().step();
    if (step.isPresent()) {
      return StepReports.rejectionReason(live.job.id(), live.job.spec(), step.get(), result);
    }
    if (result.state().length() > TaskResult.STATE_BYTES) {
      return Optional.of("has a state of " + result.state().length() + " bytes");
    }
    if (live.call.combine() instanceof Combine.Files
        && !OutputFileSet.hasValidFileTable(live.job.id(), result)) {
      return Optional.of("lists files that are not those of its task and its chunks");
    }
    return Optional.empty();
  }
}
