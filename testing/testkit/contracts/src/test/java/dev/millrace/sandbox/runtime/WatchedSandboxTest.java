package dev.millrace.sandbox.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Clock;
import dev.millrace.base.SandboxLevel;
import dev.millrace.sandbox.Runs.Outcome;
import dev.millrace.sandbox.Sandbox;
import dev.millrace.sandbox.SandboxEnd;
import dev.millrace.sandbox.SandboxLimits;
import dev.millrace.sandbox.SandboxRequest;
import dev.millrace.sandbox.os.Facts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Programs on a machine with bubblewrap but without cgroups.
@Tag("needs:sandbox")
final class WatchedSandboxTest extends AbstractSandboxTest {
  @Override
  Sandbox open(Path folder) {
    return Sandboxes.of(folder, Clock.system(), new Facts().mounts(""), Facts.UNCHANGED);
  }

  @Override
  SandboxLevel level() {
    return SandboxLevel.WATCHED;
  }

  @Test
  void pollingCanKillOnlyTheLargestProcess() {
    var limits = new SandboxLimits(32L << 20, 32, 1, 1 << 20, 60_000).survivingOomKill();
    String script =
        "{ head -c 200M /dev/zero; sleep 2; } | tail -n 1 > /dev/null; echo $?; sleep 0.3; exit 3";
    Outcome outcome =
        run(
            new SandboxRequest(
                List.of("sh", "-c", script),
                Map.of(),
                List.of(),
                limits,
                false,
                List.of(),
                Optional.empty()));
    assertThat(outcome.out()).isEqualTo("137\n");
    assertThat(outcome.end()).isEqualTo(new SandboxEnd.Exited(3));
  }
}
