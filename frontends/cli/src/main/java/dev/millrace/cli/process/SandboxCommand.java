package dev.millrace.cli.process;

import dev.millrace.base.SandboxLevel;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.client.operation.Operation;
import dev.millrace.client.operation.SandboxOperations;
import dev.millrace.client.operation.SandboxOperations.SandboxPolicyState;
import dev.millrace.client.operation.SandboxOperations.SetSandboxPolicy;
import java.util.Optional;

/// Shows or changes the store's sandbox policy, or accepts a lower level on this node.
public final class SandboxCommand implements Command {
  private static final String MINIMUM = "--minimum";
  private static final String COMMANDS = "--restricted-commands";
  private static final String ACCEPT = "--accept";

  record Accepted(SandboxLevel level) {}

  @Override
  public void define(Syntax syntax) {
    syntax
        .value(
            "LEVEL",
            "The weakest sandbox level to allow: full, watched, restricted or none",
            MINIMUM)
        .value(
            "on|off",
            "Let ordinary accounts and rules run commands at the restricted level",
            COMMANDS)
        .value("LEVEL", "Acknowledge that this node's sandbox level has dropped to LEVEL", ACCEPT)
        .example("millrace sandbox --minimum watched")
        .example("millrace sandbox --restricted-commands on");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    Optional<SandboxLevel> accepted = arguments.constant(ACCEPT, SandboxLevel.values());
    var change =
        new SetSandboxPolicy(
            arguments.constant(MINIMUM, SandboxLevel.values()),
            arguments.binaryChoice(COMMANDS, "on", "off"));
    boolean changes = change.minimum().isPresent() || change.restrictedCommands().isPresent();
    if (accepted.isPresent()) {
      SandboxLevel level =
          session.callAtLocalNode(admin -> {
            admin.acceptSandboxLevel(accepted.get());
            return accepted.get();
          });
      if (!changes) {
        // Stop here, because a worker's data directory may have no access to the store's policy.
        session.printResult(
            new Accepted(level), "accepted the sandbox level '" + level.label() + "' on this node");
        return;
      }
    }
    SandboxPolicyState state =
        changes
            ? session.millrace().call(SandboxOperations.SET_POLICY, change)
            : session.millrace().call(SandboxOperations.GET_POLICY, Operation.NONE);
    session.printResult(
        state,
        "minimum level        "
            + state.minimum().label()
            + "\nrestricted commands  "
            + (state.restrictedCommands() ? "on" : "off (administrators only)"));
  }
}
