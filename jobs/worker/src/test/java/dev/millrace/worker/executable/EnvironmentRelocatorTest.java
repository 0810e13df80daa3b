package dev.millrace.worker.executable;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The replacement of an environment's original path in its files.
final class EnvironmentRelocatorTest {
  @TempDir Path root;

  private Path write(String name, String content) throws IOException {
    Files.createDirectories(root.resolve(name).resolveSibling("."));
    return Files.writeString(root.resolve(name), content, ISO_8859_1);
  }

  private Optional<Path> relocate(String prefix) throws IOException {
    return new EnvironmentRelocator(root, List.of(Path.of(prefix)), () -> {}).run();
  }

  /// `@` stands for the new path.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "/opt/e | bin/a | #!/opt/e/bin/python3 -E | #!@/bin/python3 -E",
        "/opt/e | lib/a | -L/opt/e/lib -isystem/opt/e -Wl,-rpath,/opt/e:/opt/e | -L@/lib -isystem@ -Wl,-rpath,@:@",
        "/opt/e | lib/a | é file:///opt/e/x ${X:-/opt/e} '/opt/e' | é file://@/x ${X:-@} '@'",
        "/opt/e | lib/a | /opt/e2 /opt/e.old /usr/opt/e $X/opt/e a-b/opt/e | /opt/e2 /opt/e.old /usr/opt/e $X/opt/e a-b/opt/e",
        "/env | bin/a | #!/usr/bin/env /env | #!/usr/bin/env @",
        "/data | lib/a | url + '/data', '/data/share/x' | url + '/data', '@/share/x'",
        "/opt/e | lib/a.pyc | /opt/e/lib | /opt/e/lib"
      })
  void onlyWholePathsAreReplacedInText(String prefix, String name, String text, String expected)
      throws IOException {
    Path file = write(name, text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r-xr-xr-x"));
    assertThat(relocate(prefix)).isEmpty();
    assertThat(file).content(ISO_8859_1).isEqualTo(expected.replace("@", root.toString()));
    assertThat(file).isExecutable();
  }

  /// A string of a binary file, as conda installs it into `prefix`.
  private static String installed(String template, String prefix) {
    int uses = template.length() - template.replace("@", "").length();
    return template.replace("@", prefix) + "\0".repeat(1 + uses * (255 - prefix.length()));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void aBinaryFileEqualsOneThatCondaInstalledThere(long seed) throws IOException {
    Random random = new Random(seed);
    String prefix = "/opt/" + "e".repeat(seed % 2 == 0 ? 1 : 180);
    var before = new StringBuilder();
    var after = new StringBuilder();
    for (int window = 1; window <= 2; window++) {
      String filler =
          "x"
                  .repeat(
                      window * EnvironmentRelocator.WINDOW_BYTES
                          - before.length()
                          - random.nextInt(2, 9))
              + "\0";
      before.append(filler);
      after.append(filler);
      for (int i = 0; i < 5; i++) {
        String template = List.of("@", "@/lib:@/lib64", "--prefix=@ -x").get(random.nextInt(3));
        before.append(installed(template, prefix));
        after.append(installed(template, root.toString()));
      }
    }
    Path file = write("lib/a.so", before.toString());
    Files.createLink(root.resolve("lib/b.so"), file);
    assertThat(relocate(prefix)).isEmpty();
    assertThat(Files.mismatch(file, write("expected", after.toString()))).isEqualTo(-1);
  }

  @Test
  void aStringWithoutPaddingIsReportedAndNotChanged() throws IOException {
    String prefix = "/opt/" + "e".repeat(180);
    String content = "\0" + prefix + "/share\0\0\0next\0";
    Path file = write("lib/built-by-pip.so", content);
    assertThat(relocate(prefix)).contains(Path.of("lib/built-by-pip.so"));
    assertThat(file).content(ISO_8859_1).isEqualTo(content);
  }

  /// The worker builds the new text in its own heap, and each prefix can grow a hundredfold.
  @Test
  void aTextThatWouldGrowTooLargeIsReportedAndNotChanged() throws IOException {
    int uses = EnvironmentRelocator.MAX_TEXT_BYTES / root.toString().length() + 1;
    Path file = write("bin/a", "/e ".repeat(uses));
    assertThat(relocate("/e")).contains(Path.of("bin/a"));
    assertThat(file).hasSize(3L * uses);
  }

  @Test
  void linksAreRetargetedAndNeverFollowed(@TempDir Path outside) throws IOException {
    Path other = Files.writeString(outside.resolve("other"), "/opt/e");
    Files.createSymbolicLink(root.resolve("file"), other);
    Files.createSymbolicLink(root.resolve("folder"), outside);
    Path own = Files.createSymbolicLink(root.resolve("own"), Path.of("/opt/e/bin/a"));
    assertThat(relocate("/opt/e")).isEmpty();
    assertThat(Files.readSymbolicLink(own)).isEqualTo(root.resolve("bin/a"));
    assertThat(other).hasContent("/opt/e");
  }

  @Test
  void theNewPathMustFitIntoScripts() {
    assertThat(EnvironmentRelocator.canRelocateTo(Path.of("/var/lib/millrace/sandbox"))).isTrue();
    assertThat(EnvironmentRelocator.canRelocateTo(Path.of("/srv/My Data"))).isFalse();
    assertThat(EnvironmentRelocator.canRelocateTo(Path.of("/" + "x".repeat(200)))).isFalse();
  }
}
