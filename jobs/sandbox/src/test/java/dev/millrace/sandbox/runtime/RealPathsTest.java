package dev.millrace.sandbox.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.sandbox.ReadOnlyFolder;
import dev.millrace.sandbox.Runs;
import dev.millrace.sandbox.SandboxRequest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RealPathsTest {
  @ParameterizedTest
  @CsvSource({
    "find /with, true",
    "cat /with/*, true",
    "echo ${f#/with/}, true",
    "cat a/with/b, false",
    "ls /without, false",
    "ls /program, false"
  })
  void anyMentionOfAFolderOfTheRunIsNoticed(String command, boolean noticed) {
    SandboxRequest request =
        Runs.script(command).withFolders(List.of(new ReadOnlyFolder(Path.of("/views/1"), "/with")));

    assertThat(RealPaths.mentionsFixedFolder(request)).isEqualTo(noticed);
  }
}
