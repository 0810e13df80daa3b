package dev.millrace.node.foreign;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.NodeId;
import dev.millrace.model.Program;
import dev.millrace.model.Sha256;
import dev.millrace.model.cluster.Equipment;
import dev.millrace.net.Registration;
import dev.millrace.net.Worker;
import dev.millrace.program.Instruction;
import dev.millrace.program.Instructions;
import dev.millrace.worker.LocalWorker;
import dev.millrace.worker.data.TaskData;
import dev.millrace.worker.executable.LocalPrograms;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Gives each foreign worker a worker of one slot in this process, which the balancer sees.
///
/// @param own what this node can run itself
/// @param offering tells the balancer of a worker, until its registration is closed
public record ForeignHost(
    LocalPrograms own, TaskData.Source data, Function<Worker, Registration> offering, Clock clock)
    implements ClientDesk.Host {
  @Override
  public Registration host(NodeId id, Instruction instruction) {
    String name = instruction.info().name();
    if (own.instructions().infos().stream().anyMatch(info -> info.name().equals(name))) {
      throw new MillraceException(
          ErrorCode.ACCESS_DENIED,
          "program '"
              + name
              + "': the gateway has an instruction of this name: use a key with another name");
    }
    LocalPrograms programs = own.with(new Instructions(List.of(instruction)));
    Sha256 digest = programs.digest(new Program.Instruction(name, List.of()));
    Equipment equipment = new Equipment(1, 0, Map.of(name, digest.toString()), Map.of());
    LocalWorker worker = new LocalWorker(data, programs, id, 1, clock);
    worker.advertise(() -> equipment, () -> 0);
    return Registration.of(worker::close, offering.apply(worker));
  }
}
