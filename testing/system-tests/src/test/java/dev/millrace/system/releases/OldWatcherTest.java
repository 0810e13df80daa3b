package dev.millrace.system.releases;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.cluster.Server;
import dev.millrace.system.process.Cli;
import dev.millrace.system.s3.OutsideTools;
import dev.millrace.testkit.Await;
import dev.millrace.testkit.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// An instrument's PC is rarely upgraded along with its server. A `sync --watch` command of the
/// last release must therefore keep uploading across the upgrade, without a restart or a new login.
@Tag("release")
@Tag("fetch:last-release")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class OldWatcherTest {
  @TempDir Path work;

  @Test
  void keepsUploadingWhileItsServerIsUpgraded() throws Exception {
    Path release = OutsideTools.folder("last-release").resolve("millrace");
    Cli server = Cli.of(work.resolve("server"), work);
    Cli oldServer = server.launchedBy(release);
    Cli pc = Cli.of(work.resolve("pc"), work).launchedBy(release);
    Path scans = Files.createDirectory(work.resolve("scans"));
    Files.writeString(scans.resolve("changed"), "first");
    Files.writeString(scans.resolve("deleted"), "temporary");
    int port = FreePorts.next();
    List<String> up = List.of("up", "--port", "" + port, "--set", "s3.port=0");

    try (var oldNode = new Server("before-upgrade", oldServer, up)) {
      oldNode.awaitOutput("S3 is at");
      logIn(pc, oldServer, port, oldNode.output());
      Process watcher =
          pc.builder(pc.words("sync", "--watch", "--delete", "--settle=1s", "scans", "mr://lab/"))
              .redirectErrorStream(true)
              .redirectOutput(Server.logs().resolve("old-watcher.log").toFile())
              .start();
      try {
        awaitFile(server, "changed", "first");
        awaitFile(server, "deleted", "temporary");
        oldNode.stop();
        Files.writeString(scans.resolve("meanwhile"), "written while the server was down");

        try (var newNode = new Server("after-upgrade", server, up)) {
          newNode.awaitOutput("S3 is at");
          awaitFile(server, "meanwhile", "written while the server was down");
          Files.writeString(scans.resolve("changed"), "second version");
          Files.delete(scans.resolve("deleted"));
          awaitFile(server, "changed", "second version");
          Await.until(
              "the deletion",
              () -> server.run("ls", "lab/").out(),
              listing -> listing.contains("changed") && !listing.contains("deleted"));
          assertThat(watcher.isAlive()).isTrue();
        }
      } finally {
        watcher.destroyForcibly().waitFor();
      }
    }
  }

  /// Logs the PC in with a token of an ordinary account, as the manual advises for a watcher.
  private static void logIn(Cli pc, Cli server, int port, String startupOutput) throws Exception {
    Map<String, String> variables =
        Map.of(
            "PC", pc.home().toString(),
            "URL", "https://127.0.0.1:" + port,
            "FINGERPRINT", startupOutput.replaceFirst("(?s).*SHA-256 fingerprint (\\S+).*", "$1"));
    Cli.Result result =
        server.shell(
            variables,
            """
            set -e
            "$MILLRACE" mb lab
            "$MILLRACE" users add scope --password-stdin <<< 'correct horse battery'
            "$MILLRACE" users grant scope lab read,write,delete
            "$MILLRACE" users token scope --json | sed -n 's/.*"token" *: *"\\([^"]*\\)".*/\\1/p' |
              "$MILLRACE" --home "$PC" login "$URL" --fingerprint "$FINGERPRINT" --token-stdin
            """);
    assertThat(result.status()).as(result.err()).isZero();
  }

  private static void awaitFile(Cli server, String name, String contents) throws Exception {
    Await.until(name, () -> server.run("cat", "lab/" + name).out(), contents::equals);
  }
}
