package dev.millrace.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A restore ends all access keys, and says which they were.
@Tag("slow")
final class EndedKeysTest {
  @TempDir Path temp;

  @Test
  void anEndedKeyIsListedUntilItIsMadeAgainOrRevoked() {
    var shell = new BackupShell(temp);
    shell.ok("users add anna");
    shell.ok("mb lab");
    shell.useKey("a long secret\n");
    shell.ok("users key anna --access-key scanner --secret-stdin --label ward --only lab/in");
    shell.ok("users key anna --access-key laptop --secret-stdin");
    shell.init("usb");
    shell.snapshot();
    shell.set("MILLRACE_HOME", temp.resolve("restored").toString());
    assertThat(shell.ok("backup restore usb KEY")).contains("millrace users keys");
    shell.ok("backup resume --restore-access");

    assertThat(shell.ok("users keys"))
        .containsSubsequence("ENDED BY A RESTORE", "anna", "scanner", "lab/in", "ward");
    assertThat(shell.ok("users keys --json")).containsPattern("\"ended\": ?true");
    assertThat(shell.ok("users keys anna --json")).doesNotContain("scanner");

    shell.useKey("a long secret\n");
    shell.ok("users key anna --access-key scanner --secret-stdin");
    assertThat(shell.ok("users keys anna"))
        .containsOnlyOnce("scanner")
        .containsSubsequence("scanner", "ENDED", "laptop");
    shell.ok("users revoke-key anna laptop");
    assertThat(shell.ok("users keys")).contains("scanner").doesNotContain("ENDED");
  }
}
