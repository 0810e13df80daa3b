package dev.millrace.model.task;

import dev.millrace.base.Check;
import dev.millrace.model.NodeId;
import dev.millrace.model.Program;
import dev.millrace.model.VolunteerId;
import dev.millrace.model.cluster.Equipment;
import java.util.Optional;

/// What a worker can take.
///
/// @param node names the worker, also in its results
/// @param host the member that reads and writes for it: the worker's own node, or the gateway of a
///   foreign worker
/// @param slots how many tasks compute at once
/// @param places how many tasks may have begun and not left their slot. Those beyond `slots` take
///   turns with the others. A worker with 0 places gets no new task, and ends those that it has.
/// @param scratchBytes free on the disk where its programs write
/// @param volunteer present when a volunteer computes its tasks
/// @param capacity what the commands on its machine may reserve together
/// @param firstEpoch of the first balancer that the process of its host has served; 0 if unknown
public record WorkerOffer(
    NodeId node,
    NodeId host,
    int slots,
    int places,
    Equipment equipment,
    long scratchBytes,
    Optional<VolunteerId> volunteer,
    Resources capacity,
    long firstEpoch) {
  /// The most slots and the most places of a worker.
  public static final int PLACES = 1 << 14;

  public WorkerOffer {
    Check.that(
        slots > 0 && slots <= PLACES && places >= 0 && places <= PLACES && scratchBytes >= 0,
        "%d slots, %d places, %d bytes of scratch",
        slots,
        places,
        scratchBytes);
  }

  public boolean foreign() {
    return !node.equals(host);
  }

  /// Whether this is the worker of a single machine. That one reports no equipment, because it has
  /// the same programs and the same sandbox as its balancer.
  private boolean embedded() {
    return !foreign() && equipment.equals(Equipment.UNKNOWN);
  }

  /// Whether the worker has what the tasks of a job need: the same version of the instruction, or
  /// for a command a permitted sandbox, free space and enough capacity. Free places don't matter
  /// here.
  public boolean canRun(JobProgram job) {
    if (volunteer.isPresent()
        && !(job.options().volunteers().wanted() && job.program() instanceof Program.Instruction)) {
      return false;
    }
    if (job.program().startsProcesses() && !capacity.holds(Resources.of(job.options().limits()))) {
      return false;
    }
    return embedded()
        || switch (job.program()) {
          case Program.Instruction instruction ->
              job.digest().toString().equals(equipment.programs().get(instruction.name()))
                  && (!instruction.startsProcesses() || canStartProcesses(job));
          case Program.Executable _ -> canStartProcesses(job);
        };
  }

  private boolean canStartProcesses(JobProgram job) {
    return !foreign()
        && scratchBytes > 0
        && job.imageArchitecture().map(equipment::runsImages).orElse(true)
        && (job.options().unsandboxed()
            || equipment
                .sandboxLevel()
                .filter(level -> job.options().requiredSandbox().permits(level, job.program()))
                .filter(level -> level.hasNamespaces() || canRelocateFor(job.program()))
                .isPresent());
  }

  private boolean canRelocateFor(Program program) {
    return program.settings().environmentArchive().isEmpty()
        || equipment.sandbox().getOrDefault(Equipment.RELOCATION, false);
  }

  public WorkerOffer hostedBy(NodeId member) {
    return new WorkerOffer(
        node, member, slots, places, equipment, scratchBytes, volunteer, capacity, firstEpoch);
  }

  public WorkerOffer servingSince(long epoch) {
    return new WorkerOffer(
        node, host, slots, places, equipment, scratchBytes, volunteer, capacity, epoch);
  }

  /// Whether the worker's process has run since the epoch of an attempt. A foreign worker has a
  /// process of its own, of which that is not known.
  public boolean hasOutlived(AttemptId attempt) {
    return !foreign() && firstEpoch > 0 && firstEpoch <= attempt.epoch();
  }

  /// The offer of the same worker while its node is drained.
  public WorkerOffer withoutPlaces() {
    return new WorkerOffer(
        node, host, slots, 0, equipment, scratchBytes, volunteer, capacity, firstEpoch);
  }
}
