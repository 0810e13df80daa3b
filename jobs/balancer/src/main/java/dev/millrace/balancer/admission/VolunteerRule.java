package dev.millrace.balancer.admission;

import dev.millrace.base.MillraceException;
import dev.millrace.client.Jobs.JobRequest;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Program;
import dev.millrace.model.ProgramSettings;
import dev.millrace.net.VolunteerLedger;
import dev.millrace.program.Call;
import dev.millrace.program.Combine;
import dev.millrace.program.Instructions;
import java.util.stream.Stream;

/// Rejects a job that asks for volunteers (PCs outside the cluster that contribute CPU time) if
/// they can't run its program or may not see its input buckets.
public final class VolunteerRule {
  private VolunteerRule() {}

  /// Checks that volunteers may take part in a request.
  ///
  /// @throws MillraceException INVALID_ARGUMENT if volunteers can't run the program, or
  ///   ACCESS_DENIED if an input bucket doesn't allow them
  public static void check(JobRequest request, Call call, VolunteerLedger ledger) {
    if (!(request.program() instanceof Program.Instruction instruction)) {
      throw refusal("volunteers can't run shell commands");
    }
    if (instruction.isQuery()) {
      throw refusal("volunteers can't run queries");
    }
    if (instruction.runsScript()) {
      throw refusal("volunteers can't run template scripts");
    }
    if (!Instructions.load().has(instruction.name())) {
      throw refusal("volunteers run only the programs that come with Millrace");
    }
    if (!instruction.settings().equals(ProgramSettings.NONE)) {
      throw refusal("it does not work with " + String.join(" ", instruction.settings().words()));
    }
    if (call.createsArchive()) {
      throw refusal("an archive needs modification times, which aren't sent to volunteers");
    }
    if (call.combine() instanceof Combine.Stages) {
      throw refusal(
          "the pieces of '%s' differ between machines, so they can't be checked"
              .formatted(instruction.name()));
    }
    Stream.concat(
            request.inputs().stream().map(ObjectRef::bucket),
            request.prefixes().stream().map(prefix -> prefix.bucket()))
        .distinct()
        .forEach(ledger::requireAllowed);
  }

  private static MillraceException refusal(String why) {
    return MillraceException.invalid("--volunteers: " + why + ": remove the option");
  }
}
