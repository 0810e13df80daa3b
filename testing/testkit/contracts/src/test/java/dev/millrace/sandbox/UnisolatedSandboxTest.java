package dev.millrace.sandbox;

import dev.millrace.base.Clock;
import dev.millrace.base.SandboxLevel;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/// Programs on a machine with neither namespaces nor Landlock.
@Tag("slow")
final class UnisolatedSandboxTest extends AbstractSandboxTest {
  @Override
  Sandbox open(Path folder) {
    return Sandboxes.of(folder, Clock.system(), Facts.container(0), Facts.UNCHANGED);
  }

  @Override
  SandboxLevel level() {
    return SandboxLevel.NONE;
  }
}
