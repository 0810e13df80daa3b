package dev.millrace.worker.executable;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.JobOptions;
import dev.millrace.model.Priority;
import dev.millrace.model.Program;
import dev.millrace.model.TaskLimits;
import dev.millrace.program.Call;
import dev.millrace.program.Instructions;
import dev.millrace.worker.CutRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class SharedFolderTurnsTest {
  @Test
  @Tag("slow")
  void withoutASandboxRunsThatUseAFixedTemporaryFileDoNotMixTheirData() throws IOException {
    Path file = Files.createTempFile(Path.of("/tmp"), "shared", "");
    String command = "cat > %1$s; sleep 0.2; cat %1$s".formatted(file);
    try (var run = new CutRun();
        var sandbox = new PlainSandbox()) {
      Call call =
          TestPrograms.of(
                  new Instructions(List.of(), List.of()),
                  sandbox,
                  new ShippedFiles(Path.of("nowhere"), ShippedFiles.MAX_IDLE_BYTES))
              .call(
                  new Program.Executable(
                      command, Program.Cut.LINES, Optional.empty(), false, List.of()),
                  new JobOptions(TaskLimits.USUAL, /* unsandboxed= */ true, Priority.NORMAL));

      assertThat(
              run.answer(
                  call, List.of("in"), List.of("a\nb\nc\n".getBytes(UTF_8)), List.of(2L, 4L)))
          .asString(UTF_8)
          .isEqualTo("a\nb\nc\n");
    } finally {
      Files.delete(file);
    }
  }
}
