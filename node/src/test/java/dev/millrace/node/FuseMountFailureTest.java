package dev.millrace.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.node.backup.BackupShell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("needs:sandbox")
@Tag("needs:fuse")
final class FuseMountFailureTest {
  @Test
  void healthReportsAFailedMountUntilOneSucceeds(@TempDir Path folder) throws IOException {
    var shell = new BackupShell(folder);
    shell.ok("mb lab");
    Files.writeString(folder.resolve("home/fuse-refused"), "the mount was refused");
    assertThat(shell.ok("health")).contains("unencrypted", "the mount was refused", "--apparmor");

    shell.ok("doctor");

    assertThat(shell.ok("health")).doesNotContain("unencrypted");
  }
}
