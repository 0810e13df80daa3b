package dev.millrace.system.releases;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.cluster.Server;
import dev.millrace.system.process.Cli;
import dev.millrace.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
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
    Path scans = Files.createDirectory(work.resolve("scans"));
    Files.writeString(scans.resolve("changed"), "first");
    Files.writeString(scans.resolve("deleted"), "temporary");

    try (var server = new UpgradableServer(work)) {
      server.logIn();
      Cli admin = server.admin();
      Cli pc = server.oldPc();
      Process watcher =
          pc.builder(pc.words("sync", "--watch", "--delete", "--settle=1s", "scans", "mr://lab/"))
              .redirectErrorStream(true)
              .redirectOutput(Server.logs().resolve("old-watcher.log").toFile())
              .start();
      try {
        awaitFile(admin, "changed", "first");
        awaitFile(admin, "deleted", "temporary");
        server.stop();
        Files.writeString(scans.resolve("meanwhile"), "written while the server was down");

        server.startUpgraded();
        awaitFile(admin, "meanwhile", "written while the server was down");
        Files.writeString(scans.resolve("changed"), "second version");
        Files.delete(scans.resolve("deleted"));
        awaitFile(admin, "changed", "second version");
        Await.until(
            "the deletion",
            () -> admin.run("ls", "lab/").out(),
            listing -> listing.contains("changed") && !listing.contains("deleted"));
        assertThat(watcher.isAlive()).isTrue();
      } finally {
        watcher.destroyForcibly().waitFor();
      }
    }
  }

  private static void awaitFile(Cli server, String name, String contents) throws Exception {
    Await.until(name, () -> server.run("cat", "lab/" + name).out(), contents::equals);
  }
}
