package dev.millrace.sandbox.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Clock;
import dev.millrace.sandbox.DiskScratch;
import dev.millrace.sandbox.Runs;
import dev.millrace.sandbox.SandboxEnd;
import dev.millrace.sandbox.SandboxLimits;
import dev.millrace.sandbox.files.SharedFolders;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What real runtimes find in a sandbox with 600 MiB of memory and one core.
@Tag("slow")
@Tag("needs:sandbox")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class VisibleLimitsTest {
  private static final SandboxLimits LIMITS =
      new SandboxLimits(600L << 20, 64, 1, 1 << 20, 120_000);
  private static final Path JDK = Path.of(System.getProperty("java.home"));

  private BubblewrapSandbox sandbox;

  @BeforeAll
  void open(@TempDir Path folder) {
    var shared = new SharedFolders(List.of(JDK), List.of());
    sandbox =
        new BubblewrapSandbox(folder.resolve("sandbox"), Clock.system(), shared, DiskScratch.NONE);
  }

  @AfterAll
  void close() {
    sandbox.close();
  }

  private String run(String script) {
    Runs.Outcome outcome =
        Runs.finish(sandbox.start(Runs.script(script, LIMITS), Runs.of("job")), "");
    assertThat(outcome.end()).as(outcome.err()).isEqualTo(new SandboxEnd.Exited(0));
    return (outcome.out() + outcome.err()).strip();
  }

  @Test
  void javaSizesItsHeapAndThreadsWithoutAnOptionThatItWouldPrint() {
    assertThat(run(JDK + "/bin/java -Xlog:gc+init -version"))
        .contains("Heap Max Capacity: 150M", " 1 available")
        .doesNotContain("Picked up");
  }

  @ParameterizedTest
  @Tag("needs:python3")
  @ValueSource(strings = {"os.cpu_count()", "multiprocessing.cpu_count()"})
  void pythonCountsItsOwnCores(String expression) {
    assertThat(run("python3 -c 'import multiprocessing, os; print(" + expression + ")'"))
        .isEqualTo("1");
  }

  @Test
  @Tag("needs:R")
  void rCountsItsOwnCores() {
    assertThat(run("Rscript -e 'cat(parallel::detectCores())'")).isEqualTo("1");
  }

  @Test
  void theLimitsCannotBeChangedAndTheRestOfSysIsHidden() {
    assertThat(run("find /sys /proc/meminfo /proc/cpuinfo -type f -writable 2> /dev/null; ls /sys"))
        .isEqualTo("devices\nfs");
  }
}
