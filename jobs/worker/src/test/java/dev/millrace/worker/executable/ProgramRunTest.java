package dev.millrace.worker.executable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.sandbox.SandboxEnd;
import dev.millrace.sandbox.SandboxLimits;
import dev.millrace.sandbox.SandboxRequest;
import dev.millrace.worker.FakeContext;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// A run whose input or output was cut short fails, even if the program exits with status 0.
final class ProgramRunTest {
  private static SandboxEnd run(String program, ProgramRun.Feed feed, ProgramRun.Sink sink) {
    var request =
        new SandboxRequest(
            List.of("/usr/bin/env", program),
            Map.of(),
            List.of(),
            new SandboxLimits(1 << 28, 32, 1, 1 << 20, 100_000),
            true,
            List.of(),
            Optional.empty());
    try (PlainSandbox sandbox = new PlainSandbox()) {
      return new ProgramRun(sandbox.start(request), new FakeContext(), Long.MAX_VALUE)
          .run(feed, sink)
          .end();
    }
  }

  @Test
  void aFailedReadOfTheInputFailsTheRun() {
    ProgramRun.Feed feed =
        stdin -> {
          stdin.write('a');
          throw new IOException("bad sector");
        };
    assertThatThrownBy(() -> run("cat", feed, InputStream::readAllBytes))
        .hasMessageContaining("input of a program: bad sector");
  }

  @Test
  void anErrorWhileFeedingFailsTheRun() {
    ProgramRun.Feed feed =
        _ -> {
          throw new InternalError("unmapped");
        };
    assertThatThrownBy(() -> run("cat", feed, InputStream::readAllBytes))
        .hasMessageContaining("unmapped");
  }

  @Test
  void aFailedReadOfTheOutputFailsTheRun() {
    ProgramRun.Sink sink =
        _ -> {
          throw new IOException("closed");
        };
    assertThatThrownBy(() -> run("cat", stdin -> stdin.write('a'), sink))
        .hasMessageContaining("output of a program: closed");
  }

  @Test
  void aProgramMayStopReading() {
    assertThat(run("true", stdin -> stdin.write(new byte[4 << 20]), InputStream::readAllBytes))
        .isEqualTo(new SandboxEnd.Exited(0));
  }
}
