package dev.millrace.testkit;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.InstructionInfo;
import dev.millrace.model.JobId;
import dev.millrace.model.JobOptions;
import dev.millrace.model.NodeId;
import dev.millrace.model.Program;
import dev.millrace.model.ProgramShape;
import dev.millrace.model.task.Acknowledgement;
import dev.millrace.model.task.AttemptId;
import dev.millrace.model.task.Directive;
import dev.millrace.model.task.HeldAttempt;
import dev.millrace.model.task.TaskOrder;
import dev.millrace.model.task.TaskReport;
import dev.millrace.model.task.TaskStatus;
import dev.millrace.model.task.WorkerOffer;
import dev.millrace.net.Worker;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Function;

/// A worker that notes the calls it gets, and reports what the test tells it to.
final class ScriptedWorker implements Worker {
  final BlockingQueue<Directive> calls = new LinkedBlockingQueue<>();
  volatile WorkerOffer offer;
  volatile List<HeldAttempt> held = List.of();
  volatile Function<TaskOrder, Acknowledgement> onStart = _ -> Acknowledgement.TAKEN;

  private volatile Consumer<TaskReport> host = _ -> {};

  ScriptedWorker(NodeId node) {
    this.offer = SampleTasks.offer(node);
  }

  TaskReport finish(TaskOrder order, int stateBytes) {
    TaskReport report =
        new TaskReport.Finished(order.attempt(), SampleTasks.result(offer.node(), stateBytes));
    host.accept(report);
    return report;
  }

  @Override
  public WorkerOffer offer() {
    return offer;
  }

  @Override
  public ProgramShape describe(Program program, JobOptions options) {
    throw new MillraceException(ErrorCode.NO_SUCH_PROGRAM, program.displayName());
  }

  @Override
  public InstructionInfo instruction(String name) {
    return new InstructionInfo(name, "Of worker " + offer.node() + ".", "");
  }

  @Override
  public void reportTo(Consumer<TaskReport> other) {
    host = other;
  }

  @Override
  public Acknowledgement start(TaskOrder order) {
    calls.add(new Directive.Start(offer.node(), order));
    return onStart.apply(order);
  }

  @Override
  public void cancel(AttemptId attempt) {
    calls.add(new Directive.Cancel(offer.node(), attempt));
  }

  @Override
  public List<TaskStatus> status() {
    return List.of();
  }

  @Override
  public void release(List<AttemptId> attempts) {
    calls.add(new Directive.Release(offer.node(), attempts));
  }

  @Override
  public void discard(List<AttemptId> attempts) {
    attempts.forEach(attempt -> calls.add(new Directive.Discard(offer.node(), attempt)));
  }

  @Override
  public void endJob(JobId job) {
    calls.add(new Directive.EndJob(offer.node(), job));
  }

  @Override
  public List<HeldAttempt> held() {
    return held;
  }

  @Override
  public void close() {}
}
