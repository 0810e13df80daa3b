package dev.millrace.system.machine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import dev.millrace.system.process.UpNode;
import dev.millrace.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a running node does with nobody at a shell.
@Tag("full")
@Tag("needs:root")
final class UnattendedTest {
  /// Gives the node a `/usr/sbin` of its own, whose `sendmail` appends to the file `mail`.
  private static final String WITH_SENDMAIL =
      """
      mount -t tmpfs tmpfs /usr/sbin
      printf '#!/bin/sh\\ncat >> "%s"\\n' "$0" > /usr/sbin/sendmail
      chmod +x /usr/sbin/sendmail
      exec "$@"
      """;

  @Test
  void aScheduledBackupRunsAndAnAlertIsMailed(@TempDir Path folder) throws Exception {
    Path mail = Files.createFile(folder.resolve("mail"));
    Cli cli = Cli.of(folder.resolve("home"), folder);
    try (var _ =
        UpNode.start(
            cli.wrappedBy("unshare", "--mount", "sh", "-ec", WITH_SENDMAIL, mail.toString()))) {
      Cli.Result prepared =
          cli.shell(
              """
              set -e
              "$MILLRACE" alerts set --email admin@example.org
              "$MILLRACE" mb lab
              echo 123456789 | "$MILLRACE" put - lab/a
              "$MILLRACE" quota lab --size 10B
              "$MILLRACE" backup init usb
              "$MILLRACE" backup schedule hourly
              """);
      assertThat(prepared.status()).as(prepared.err()).isZero();

      assertThat(Await.until("the alert", () -> Files.readString(mail), it -> it.contains("quota")))
          .contains("To: admin@example.org", "lab");
      Await.until(
          "the snapshot",
          () ->
              cli.run("backup", "get", folder.resolve("usb").toString(), "lab/a", "-o", "restored")
                  .status(),
          status -> status == 0);
      assertThat(folder.resolve("restored")).hasContent("123456789\n");
    }
  }
}
