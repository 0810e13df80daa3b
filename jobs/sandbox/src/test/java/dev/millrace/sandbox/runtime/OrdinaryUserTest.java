package dev.millrace.sandbox.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.sandbox.Runs;
import dev.millrace.sandbox.cgroup.MachineGroups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The sandbox of a node that runs as a user without rights.
@Tag("needs:root")
@Tag("needs:sandbox")
final class OrdinaryUserTest {
  private static final int USER = 61_001;

  @TempDir Path temp;
  private Path home;
  private ChildJvm java;

  @BeforeEach
  void makeHome() throws IOException {
    Files.setPosixFilePermissions(temp, PosixFilePermissions.fromString("rwxr-xr-x"));
    home = temp.resolve("home");
    Files.createDirectory(home);
    Files.setAttribute(home, "unix:uid", USER);
    java = new ChildJvm(temp);
  }

  private List<String> report(List<String> before) throws IOException, InterruptedException {
    String id = Integer.toString(USER);
    List<String> become = new ArrayList<>(before);
    become.addAll(List.of("setpriv", "--reuid", id, "--regid", id, "--clear-groups"));
    Process process =
        java.start(become, ChildMain.class, "report", home.resolve("sandbox").toString());
    String said = Runs.text(process.getInputStream());
    assertThat(process.waitFor()).as(said).isZero();
    return said.lines().toList();
  }

  @Test
  void withoutAControlGroupOfItsOwnLimitsArePolled() throws Exception {
    assertThat(report(List.of()).stream().filter(line -> line.startsWith("lacks ")))
        .satisfiesExactly(
            it -> assertThat(it).startsWith("lacks exact limits: this user has no cgroup"),
            it -> assertThat(it).startsWith("lacks processor limit: no controller 'cpu'"));
  }

  @Test
  void withControlGroupsThatRootGaveItEverythingHolds() throws Exception {
    try (MachineGroups groups = new MachineGroups()) {
      List<String> report = report(groups.giveTo(USER));
      assertThat(report).noneMatch(line -> line.startsWith("lacks "));
      assertThat(report).endsWith("1000", "out", "1000");
    }
  }
}
