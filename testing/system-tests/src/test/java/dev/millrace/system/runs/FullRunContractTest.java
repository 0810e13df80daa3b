package dev.millrace.system.runs;

import dev.millrace.base.SandboxLevel;
import java.util.List;
import org.junit.jupiter.api.Tag;

/// Runs under bubblewrap, with cgroups.
@Tag("slow")
@Tag("needs:sandbox")
final class FullRunContractTest extends AbstractRunContractTest {
  FullRunContractTest() {
    super(SandboxLevel.FULL, List.of());
  }
}
