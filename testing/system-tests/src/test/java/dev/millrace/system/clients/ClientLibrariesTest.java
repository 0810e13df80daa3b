package dev.millrace.system.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// `./package` fails if the portable client lists a jar that the build no longer has. Only the
/// release tier builds the packages, so this test reports that sooner.
final class ClientLibrariesTest {
  @Test
  void theBuildHasEveryLibraryOfThePortableClient() throws IOException {
    List<String> listed =
        Files.readAllLines(Cli.LAUNCHER.resolveSibling("deploy/client/libraries")).stream()
            .filter(line -> !line.startsWith("#"))
            .toList();
    try (Stream<Path> jars = Files.list(Cli.LAUNCHER.resolveSibling("node/target/millrace/lib"))) {
      assertThat(jars.map(jar -> String.valueOf(jar.getFileName()).replaceFirst("-\\d.*", "")))
          .containsAll(listed);
    }
  }
}
