package dev.millrace.sandbox.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.sandbox.ReadOnlyFile;
import dev.millrace.sandbox.RunningProgram;
import dev.millrace.sandbox.Runs;
import dev.millrace.sandbox.Runs.Outcome;
import dev.millrace.sandbox.SandboxEnd;
import dev.millrace.sandbox.SandboxRequest;
import dev.millrace.sandbox.os.Facts;
import dev.millrace.sandbox.supervision.SupervisedProcess;
import dev.millrace.testkit.SettableClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Programs that the owner allows to run without a sandbox, on a machine that has none.
final class UnsandboxedStarterTest {
  @TempDir Path temp;
  private final SettableClock clock = new SettableClock(0);
  private BubblewrapSandbox sandbox;

  @BeforeEach
  void open() {
    sandbox = open(new Facts().without("bwrap").mounts(""), clock);
  }

  private BubblewrapSandbox open(Facts facts, Clock clock) {
    return Sandboxes.of(temp.resolve("sandbox"), clock, facts, Facts.UNCHANGED);
  }

  @AfterEach
  void close() {
    sandbox.close();
  }

  private static SandboxRequest request(List<ReadOnlyFile> files, String... command) {
    return new SandboxRequest(
        List.of(command),
        Map.of("MINE", "yes"),
        files,
        Runs.LIMITS,
        true,
        List.of(),
        Optional.empty());
  }

  @Test
  void aProgramRunsWithACleanEnvironmentAndItsOwnScratch() throws IOException {
    Path program = temp.resolve("tool");
    Files.writeString(program, "#!/bin/sh\nprintf '%s\\n' \"$0\" \"$@\"; env; pwd\n");
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    ReadOnlyFile file = new ReadOnlyFile(program, "/program/deep/tool", false);
    Outcome outcome =
        Runs.run(sandbox, request(List.of(file), "/program/deep/tool", "/out/x", "/output"));
    assertThat(outcome.end()).isEqualTo(new SandboxEnd.Exited(0));
    String scratch = outcome.out().lines().reduce((_, last) -> last).orElseThrow();
    assertThat(scratch).startsWith(temp.resolve("sandbox").toString());
    assertThat(outcome.out().lines())
        .startsWith(scratch + "/program/deep/tool", scratch + "/out/x", "/output")
        .contains(
            "MINE=yes",
            "HOME=" + scratch,
            "TMPDIR=" + scratch,
            "MILLRACE_OUT=" + scratch + "/out",
            "MILLRACE_PROGRAM=" + scratch + "/program",
            "PATH=/usr/local/bin:/usr/bin:/bin")
        .noneMatch(line -> line.startsWith("JAVA_HOME=") || line.startsWith("SHELL="));
    assertThat(Path.of(scratch)).doesNotExist();
    assertThat(program).exists();
  }

  @Test
  void itsWholeGroupEndsAtTheTimeLimit() throws IOException {
    try (RunningProgram running =
        sandbox.start(request(List.of(), "sh", "-c", "sleep 1000 & sleep 1000 & echo on; wait"))) {
      assertThat(running.stdout().read()).isEqualTo('o');
      Set<ProcessHandle> processes = ((SupervisedProcess) running).processes();
      assertThat(processes).hasSize(3);
      clock.advanceMillis(60_000);
      assertThat(running.await()).isEqualTo(new SandboxEnd.OutOfTime(60_000));
      processes.forEach(process -> process.onExit().join());
    }
  }

  @Test
  void withoutAFreezerItCannotBePaused() {
    try (RunningProgram running = sandbox.start(request(List.of(), "sleep", "1000"))) {
      assertThatThrownBy(running::pause)
          .isInstanceOfSatisfying(
              MillraceException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
      running.kill();
      assertThat(running.await()).isEqualTo(new SandboxEnd.Signalled(9));
    }
  }
}
