package dev.millrace.system.runs;

import dev.millrace.base.SandboxLevel;
import org.junit.jupiter.api.Tag;

/// Runs under Landlock alone. Rules get the strict profile, and the other kinds the relaxed one.
@Tag("full")
@Tag("needs:sandbox")
@Tag("needs:landlock")
final class RestrictedRunContractTest extends AbstractRunContractTest {
  RestrictedRunContractTest() {
    super(SandboxLevel.RESTRICTED, WITHOUT_BUBBLEWRAP);
  }
}
