package dev.millrace.worker.executable;

import dev.millrace.program.Instructions;
import dev.millrace.sandbox.Sandbox;
import dev.millrace.worker.view.Views;
import java.util.Optional;

/// Makes the programs of a worker for tests that need neither views nor environments.
public final class TestPrograms {
  private TestPrograms() {}

  public static LocalPrograms of(Instructions instructions, Sandbox sandbox, ShippedFiles files) {
    return new LocalPrograms(
        instructions,
        sandbox,
        files,
        new Views(sandbox, _ -> {}),
        new Environments(sandbox, _ -> 0, Environments.MAX_IDLE_BYTES, Optional.empty()),
        new WaitingProcesses(sandbox, new Views(sandbox, _ -> {})));
  }
}
