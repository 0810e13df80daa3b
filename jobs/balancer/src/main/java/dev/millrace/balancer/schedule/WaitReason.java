package dev.millrace.balancer.schedule;

import dev.millrace.base.SandboxLevel;
import dev.millrace.base.Text;
import dev.millrace.model.Program;
import dev.millrace.model.TaskId;
import dev.millrace.program.Piece;
import java.util.List;
import java.util.Optional;

/// Explains in one sentence why none of a job's tasks is running. Pure.
///
/// An *attempt* is one execution of a task, and a worker is *suspect* while it isn't responding.
final class WaitReason {
  private WaitReason() {}

  /// Returns the reason, or empty if the job isn't waiting.
  static Optional<String> of(LiveJob live, WorkerPool pool, long now) {
    if (live.hasOutputOnlyOnSuspectNodes(pool, now)) {
      return Optional.of("part of its result is stored only on nodes that are not responding");
    }
    List<LiveAttempt> attempts = live.allAttempts();
    if (attempts.stream().anyMatch(attempt -> !attempt.worker.suspect)) {
      return Optional.empty();
    }
    if (!attempts.isEmpty()) {
      LiveAttempt first = attempts.getFirst();
      return Optional.of(
          "node %s has task %s and is not responding"
              .formatted(first.worker.node().brief(), first.task));
    }
    return live.run.stage().waitingTasks() == 0
        ? Optional.empty()
        : Optional.of(ofWaitingTasks(live, pool, now));
  }

  private static String ofWaitingTasks(LiveJob live, WorkerPool pool, long now) {
    if (pool.size() == 0) {
      return "the cluster has no worker";
    }
    if (pool.slots() == 0) {
      return "every worker is unresponsive or draining";
    }
    List<WorkerLoad> capable = pool.workersThatCanRun(live.program);
    // If no worker can run the program, list what a worker would need.
    if (capable.isEmpty()) {
      SandboxLevel level = live.program.options().requiredSandbox().level();
      String sandbox =
          level == SandboxLevel.FULL ? "a complete sandbox" : "a " + level.label() + " sandbox";
      Optional<String> image = live.program.imageArchitecture();
      if (live.program.program().settings().isStepWithOwnSoftware()) {
        sandbox += " with bubblewrap";
      } else if (image.isPresent()) {
        sandbox += " that runs " + Text.printable(image.get()) + " images";
      }
      return switch (live.program.program()) {
        case Program.Instruction instruction ->
            "no available worker has its version of '%s'%s"
                .formatted(
                    Text.printable(instruction.name()),
                    instruction.startsProcesses()
                        ? ", " + sandbox + ", " + ResourceRule.demand(live).describe()
                        : "");
        case Program.Executable _ ->
            "no available worker has "
                + sandbox
                + ", free scratch space, "
                + ResourceRule.demand(live).describe();
      };
    }
    Optional<Piece> next = live.run.next(now);
    // Tasks are waiting but none may start yet, because they are pausing before a retry.
    if (next.isEmpty()) {
      return "an attempt was lost, and its task will be retried shortly";
    }
    // After a new scheduler takes over, a task whose worker is missing is assumed to have crashed
    // it. If the task may cause no more crashes, it isn't restarted while that worker may return.
    if (live.deathsLeft(next.get().task()) <= 0) {
      return "the worker that had task %s before the takeover has not returned"
          .formatted(new TaskId(live.run.stage().stage(), next.get().task()));
    }
    if (capable.stream().noneMatch(WorkerLoad::slotFree)) {
      return "other jobs are using all the slots that can run it";
    }
    return live.run.stage().history(next.get().task()).failedOn().isEmpty()
        ? "the nodes that hold its input are busy"
        : "its next task failed on some workers, and the others are busy";
  }
}
