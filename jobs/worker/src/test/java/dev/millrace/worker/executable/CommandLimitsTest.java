package dev.millrace.worker.executable;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.Clock;
import dev.millrace.model.JobOptions;
import dev.millrace.model.Priority;
import dev.millrace.model.Program;
import dev.millrace.model.ProgramSettings;
import dev.millrace.model.TaskLimits;
import dev.millrace.program.Call;
import dev.millrace.program.Instructions;
import dev.millrace.sandbox.DiskScratch;
import dev.millrace.sandbox.files.SharedFolders;
import dev.millrace.sandbox.runtime.BubblewrapSandbox;
import dev.millrace.worker.CutRun;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What the limits of a job give to its command, and how a failure names them.
@Tag("slow")
@Tag("needs:sandbox")
@Tag("needs:python3")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class CommandLimitsTest {
  private static final String SHARE =
      "python3 -c 'from multiprocessing.shared_memory import SharedMemory as M;"
          + " m = M(create=True, size=%d << 20); m.buf[::4096] = bytes(m.size >> 12); m.unlink()'";

  private final CutRun run = new CutRun();
  private BubblewrapSandbox sandbox;

  @BeforeAll
  void open(@TempDir Path folder) {
    sandbox =
        new BubblewrapSandbox(
            folder.resolve("sandbox"), Clock.system(), SharedFolders.NONE, DiskScratch.NONE);
  }

  @AfterAll
  void close() {
    run.close();
    sandbox.close();
  }

  /// Runs a command with 128 MiB of memory, 8 processes, 1.5 cores and 1 MiB of scratch.
  private String run(String command, String... variables) {
    var limits = new TaskLimits(128 << 20, 8, 1500, 1 << 20, 1 << 20, 120_000);
    var program =
        new Program.Executable(
            "(" + command + ") > said",
            new Program.Cut(Program.Cut.Unit.WHOLE, 0, ""),
            Optional.empty(),
            true,
            List.of(),
            ProgramSettings.NONE.withVariables(List.of(variables)));
    Call call =
        TestPrograms.of(
                new Instructions(List.of(), List.of()),
                sandbox,
                new ShippedFiles(Path.of("nowhere"), ShippedFiles.MAX_IDLE_BYTES))
            .call(program, new JobOptions(limits, false, Priority.NORMAL));
    return new String(
        run.files(call, List.of("in"), List.of(new byte[1]), List.of()).get("said"), UTF_8);
  }

  @Test
  void sharedMemoryFollowsTheMemory() {
    assertThat(run(SHARE.formatted(80) + " && echo fits")).isEqualTo("fits\n");
    assertThatThrownBy(() -> run(SHARE.formatted(128)))
        .hasMessageContaining("allow more with --memory");
    assertThatThrownBy(() -> run(SHARE.formatted(500)))
        .hasMessageContaining("allow more with --memory");
  }

  @Test
  void aProgramThatWaitsForProcessesSucceeds() {
    assertThat(run("seq 30 | xargs -P 30 -I @ sleep 0.1; echo all")).isEqualTo("all\n");
  }

  @Test
  void librariesAreToldTheCores() {
    String counts = "echo $OMP_NUM_THREADS $OPENBLAS_NUM_THREADS $MKL_NUM_THREADS";
    assertThat(run(counts)).isEqualTo("2 2 2\n");
    assertThat(run(counts, "OMP_NUM_THREADS=5", "MKL_NUM_THREADS=1")).isEqualTo("5 5 1\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "python3 -c 'import threading as t; [t.Thread(target=t.Event().wait, daemon=True).start() for _ in range(9)]' | --processes",
        "if ! head -c 2M /dev/zero > /tmp/x; then echo Execution halted >&2; exit 1; fi | --scratch",
        "truncate -s 2M x; python3 -c 'import mmap; mmap.mmap(0, 0)[:] = bytes(2 << 20)' <> x | --scratch",
        "python3 -c 'import os; [os.dup(0) for _ in range(70000)]' | fewer files",
        "for k in a b; do seq 200000 > $k & done; wait | --scratch",
        "python3 -c 'import multiprocessing as m; m.Pool(0)' | --cores"
      })
  void aLimitThatMakesACommandFailIsNamed(String command, String named) {
    assertThatThrownBy(() -> run(command)).hasMessageContaining(named);
  }
}
