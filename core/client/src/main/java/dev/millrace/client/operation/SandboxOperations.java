package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.ADMINISTRATOR;

import dev.millrace.base.SandboxLevel;
import dev.millrace.client.operation.Operation.None;
import java.util.Optional;

/// Operations on the store's sandbox policy, which decides who may run commands and queries at
/// which level of isolation (see `SandboxLevel`).
public final class SandboxOperations {
  /// The policy in force.
  ///
  /// @param minimum no command or query runs below this level
  /// @param restrictedCommands whether ordinary accounts and rules may run commands at the level
  ///   `RESTRICTED`, the weakest sandbox, which has no namespaces
  /// @param singleUser whether the store has one node, and no account other than its owner's. Only
  ///   then can the owner run programs without any sandbox
  public record SandboxPolicyState(
      SandboxLevel minimum, boolean restrictedCommands, boolean singleUser) {}

  /// A change to the policy. Absent fields stay as they are.
  public record SetSandboxPolicy(
      Optional<SandboxLevel> minimum, Optional<Boolean> restrictedCommands) {}

  public static final Operation<None, SandboxPolicyState> GET_POLICY =
      Operation.of(
          "get-sandbox-policy",
          "GET /sandbox",
          ADMINISTRATOR,
          None.class,
          SandboxPolicyState.class,
          "Shows the sandbox policy");

  public static final Operation<SetSandboxPolicy, SandboxPolicyState> SET_POLICY =
      Operation.of(
          "set-sandbox-policy",
          "PATCH /sandbox",
          ADMINISTRATOR,
          SetSandboxPolicy.class,
          SandboxPolicyState.class,
          "Changes the sandbox policy");

  private SandboxOperations() {}
}
