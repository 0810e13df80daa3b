package dev.millrace.system.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.millrace.system.process.Cli;
import dev.millrace.system.process.UpNode;
import dev.millrace.testkit.Await;
import dev.millrace.testkit.FreePorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A running node is killed during a backup, a restore is killed too, and then the target goes
/// away.
@Tag("full")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@Tag("needs:curl")
@Tag("optimized")
final class InterruptedBackupTest {

  @TempDir Path work;

  @Test
  void workGoesOnAfterAKillAndALostTargetIsTold() throws Exception {
    Queue<String> alerts = new ConcurrentLinkedQueue<>();
    HttpServer hook =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            0,
            "/",
            exchange -> {
              alerts.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
              exchange.sendResponseHeaders(204, -1);
            });
    hook.start();
    Cli cli = Cli.of(work.resolve("home"), work);
    int port = FreePorts.next();
    String metrics =
        "curl -fsS -H \"Authorization: Bearer $(cat home/token)\" 127.0.0.1:"
            + port
            + "/metrics | grep ^millrace_backup";
    try {
      ok(cli, "head -c 300000000 /dev/urandom > large; $MILLRACE mb lab; $MILLRACE put large lab/");
      Files.writeString(
          cli.home().resolve("millrace.toml"),
          "[alerts]\nwebhook = \"http://127.0.0.1:" + hook.getAddress().getPort() + "/\"\n");
      try (UpNode node = UpNode.start(cli, port)) {
        assertThat(ok(cli, metrics)).contains("age_seconds +Inf");
        ok(
            cli,
            "$MILLRACE backup init usb > key; $MILLRACE backup schedule hourly; until [ $(find usb -path '*packs*' -type f | wc -l) -gt 3 ]; do sleep 0.01; done; kill -9 "
                + node.process().pid());
      }
      assertThat(work.resolve("usb/snapshots")).doesNotExist();
      try (var _ = UpNode.start(cli, port)) {
        // The killed node has left its address, so the new one may not listen yet.
        Await.until(
            "the backup",
            () -> cli.shell(metrics),
            result -> result.status() == 0 && !result.out().contains("Inf"));
        assertThat(ok(cli, "$MILLRACE backup verify --progress 2>&1"))
            .contains("backup verify", "no damage");
        assertThat(Long.parseLong(ok(cli, "du -sb usb | cut -f1").strip()))
            .as("no pack was copied twice")
            .isLessThan(310_000_000);
        assertThat(ok(cli, "mv usb away; ! $MILLRACE backup run && ! $MILLRACE health"))
            .contains("no backup was found", "not healthy");
        restoreAfterAKill();
        Await.until(
            "the alert", alerts::toString, text -> text.contains("the last good backup in"));
      }
    } finally {
      hook.stop(0);
    }
  }

  private void restoreAfterAKill() throws Exception {
    ok(
        Cli.of(work.resolve("new"), work),
        """
        $MILLRACE backup restore away --recovery-key-stdin < key &
        until find new/disk -path '*volumes*' -size +20M | grep -q .; do sleep 0.01; done 2> /dev/null
        kill -9 $!; wait
        (! $MILLRACE ls 2>&1) | grep 'has not finished'
        $MILLRACE backup restore away --recovery-key-stdin < key
        $MILLRACE cat lab/large | cmp - large
        """);
  }

  private static String ok(Cli cli, String script) throws Exception {
    Cli.Result result = cli.shell("set -e\n" + script);
    assertThat(result.status()).as("%s: %s", script, result).isZero();
    return result.out();
  }
}
