package dev.millrace.sandbox.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Clock;
import dev.millrace.sandbox.Runs;
import dev.millrace.testkit.SettableClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class InstalledFilesTest {
  @TempDir Path root;

  private void file(String name, String mode) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    Runs.file(file, mode, "");
    for (Path folder = file.getParent();
        folder != null && !folder.equals(root);
        folder = folder.getParent()) {
      Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
  }

  @Test
  void onlyPublicConfigurationOfKnownProgramsIsShown() throws IOException {
    for (String name :
        List.of(
            "R/Renviron",
            "R/Renviron.site",
            "fonts/conf.d/a",
            "pip.conf",
            "java-17/net",
            "java-17/jmx.password")) {
      file("etc/" + name, "rw-r--r--");
    }
    file("etc/java-17/store", "rw-r-----");
    Files.createSymbolicLink(root.resolve("etc/R/link"), Path.of("../pip.conf"));
    assertThat(new InstalledFiles(root, Clock.system()).exposedPaths())
        .extracting(exposed -> exposed.options().getFirst() + " " + exposed.inside())
        .containsExactly(
            "--ro-bind-try /etc/R/Renviron",
            "--symlink /etc/R/link",
            "--ro-bind-try /etc/fonts",
            "--ro-bind-try /etc/java-17/net");
  }

  @Test
  void aProgramThatIsInstalledLaterNeedsNoRestart() throws IOException {
    SettableClock clock = new SettableClock(0);
    InstalledFiles files = new InstalledFiles(root, clock);
    assertThat(files.exposedPaths()).isEmpty();
    file("etc/R/Renviron", "rw-r--r--");
    clock.advanceMillis(5000);
    assertThat(files.exposedPaths())
        .extracting(InstalledFiles.ExposedPath::inside)
        .containsExactly("/etc/R");
  }
}
