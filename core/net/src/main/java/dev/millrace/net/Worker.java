package dev.millrace.net;

import dev.millrace.model.InstructionInfo;
import dev.millrace.model.JobId;
import dev.millrace.model.JobOptions;
import dev.millrace.model.Program;
import dev.millrace.model.ProgramShape;
import dev.millrace.model.task.Acknowledgement;
import dev.millrace.model.task.AttemptId;
import dev.millrace.model.task.HeldAttempt;
import dev.millrace.model.task.LogRequest;
import dev.millrace.model.task.RunningTask;
import dev.millrace.model.task.TaskOrder;
import dev.millrace.model.task.TaskReport;
import dev.millrace.model.task.TaskStatus;
import dev.millrace.model.task.WorkerOffer;
import java.util.List;
import java.util.function.Consumer;

/// Runs tasks, in this process or in another. Orders, reports and states are values: an order only
/// names a program, and the worker looks it up. Thread-safe; no call waits for a task, and a call
/// waits for the network only where that is said.
///
/// An attempt that was taken ends with one report, [TaskReport.Finished] or [TaskReport.Failed].
/// The worker keeps a result until it is released, so that another balancer can adopt it.
public interface Worker extends AutoCloseable {
  /// What the worker can take now. Tasks beyond [WorkerOffer#places] wait, in the order in which
  /// they were taken.
  WorkerOffer offer();

  /// Checks a program's arguments, and says how its jobs are planned. For a command it tests the
  /// sandbox, unless that is known to be complete. Waits for the network.
  ///
  /// @throws dev.millrace.base.MillraceException NO_SUCH_PROGRAM, INVALID_ARGUMENT, PLUGIN_FAILED,
  ///   SANDBOX_INCOMPLETE
  ProgramShape describe(Program program, JobOptions options);

  /// The options and help texts of one of its instructions. Waits for the network.
  ///
  /// @throws dev.millrace.base.MillraceException NO_SUCH_PROGRAM
  InstructionInfo instruction(String name);

  /// Sets the receiver of all further reports, and replaces the earlier one. Reports come from the
  /// worker's threads, those of one attempt in order.
  void reportTo(Consumer<TaskReport> balancer);

  /// Takes a task. The same order again changes nothing while its attempt is under way.
  Acknowledgement start(TaskOrder order);

  /// Asks an attempt to stop. It fails soon, unless it is finished before. Nothing happens when it
  /// is not under way.
  void cancel(AttemptId attempt);

  /// The attempts that are under way.
  List<TaskStatus> status();

  /// The attempts of a job that have started to compute. Waits for the network. Fails if the worker
  /// can't be reached, or runs release 0.5 or earlier.
  default List<RunningTask> running(JobId job, LogRequest logs) {
    return List.of();
  }

  /// Forgets results and leaves their chunks alone, because they are recorded or may be.
  void release(List<AttemptId> attempts);

  /// Forgets results and frees their chunks. An attempt that is under way is cancelled, and what it
  /// may still finish is freed too. The results must never have been sent to the catalog.
  void discard(List<AttemptId> attempts);

  /// Cancels the attempts of a job that has ended, and forgets its results and its keys.
  void endJob(JobId job);

  /// The results that it keeps, and the attempts under way that were not cancelled. An attempt can
  /// be listed with its result and be reported as well.
  List<HeldAttempt> held();

  /// Cancels what runs and waits for it to stop.
  @Override
  void close();
}
