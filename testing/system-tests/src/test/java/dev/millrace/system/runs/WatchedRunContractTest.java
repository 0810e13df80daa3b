package dev.millrace.system.runs;

import dev.millrace.base.SandboxLevel;
import org.junit.jupiter.api.Tag;

/// Runs under bubblewrap, on the node of an ordinary user who has no cgroups.
@Tag("full")
@Tag("needs:sandbox")
final class WatchedRunContractTest extends AbstractRunContractTest {
  WatchedRunContractTest() {
    super(SandboxLevel.WATCHED, AS_ORDINARY_USER);
  }
}
