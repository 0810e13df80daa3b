package dev.millrace.worker.executable;

import static dev.millrace.base.SandboxLevel.FULL;
import static dev.millrace.base.SandboxLevel.NONE;
import static dev.millrace.base.SandboxLevel.RESTRICTED;
import static dev.millrace.base.SandboxLevel.WATCHED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.SandboxLevel;
import dev.millrace.sandbox.RunningProgram;
import dev.millrace.sandbox.Sandbox;
import dev.millrace.sandbox.SandboxReport;
import dev.millrace.sandbox.SandboxRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DowngradeGuardTest {
  @TempDir Path home;

  private record Reporting(SandboxReport report) implements Sandbox {
    @Override
    public RunningProgram start(SandboxRequest request) {
      throw new AssertionError();
    }

    @Override
    public Path readOnlyFolderParent() {
      throw new AssertionError();
    }

    @Override
    public Path newEnvironmentFolder() {
      throw new AssertionError();
    }
  }

  private DowngradeGuard startAt(SandboxLevel level, boolean passes) {
    var property = new SandboxReport.Property("network", passes, true, "", "");
    return new DowngradeGuard(
        new Reporting(new SandboxReport(level, List.of(property))), home.resolve("level"));
  }

  @Test
  void aLowerLevelIsRefusedUntilExactlyThatLevelIsAccepted() {
    assertThat(startAt(RESTRICTED, true).report().complete()).isTrue();
    assertThat(startAt(WATCHED, true).report().complete()).isTrue();
    DowngradeGuard dropped = startAt(RESTRICTED, true);
    assertThat(dropped.report().refusal()).contains("'millrace sandbox --accept restricted'");
    assertThatThrownBy(() -> dropped.accept(NONE)).hasMessageContaining("not 'none'");
    dropped.accept(RESTRICTED);
    assertThat(dropped.report().complete()).isTrue();
    assertThat(startAt(RESTRICTED, true).report().complete()).isTrue();
    assertThat(startAt(NONE, true).report().complete()).isFalse();
  }

  @Test
  void aLevelThatFailedItsSelfTestIsNotRemembered() {
    assertThat(startAt(FULL, false).report().complete()).isFalse();
    assertThat(startAt(WATCHED, true).report().complete()).isTrue();
  }

  @Test
  void aDamagedFileDoesNotLowerTheLevel() throws IOException {
    Files.writeString(home.resolve("level"), "fu");
    assertThat(startAt(WATCHED, true).report().complete()).isFalse();
  }

  @Test
  void noMethodFallsBackToItsDefault() {
    assertThat(DowngradeGuard.class.getMethods()).noneMatch(method -> method.isDefault());
  }
}
