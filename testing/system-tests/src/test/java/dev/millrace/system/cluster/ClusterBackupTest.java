package dev.millrace.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import dev.millrace.client.Files.PutRequest;
import dev.millrace.client.Millrace;
import dev.millrace.client.OpenObject;
import dev.millrace.model.BucketName;
import dev.millrace.model.ByteRange;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.cluster.NodeStatus;
import dev.millrace.system.process.Cli;
import dev.millrace.testkit.Await;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes with copies and stripes are saved while people work, the key changes and the leader
/// dies. All homes are destroyed, and other machines get every version back.
@Tag("full")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@Tag("needs:loop")
@Tag("needs:netns")
@Tag("cluster")
@Tag("optimized")
final class ClusterBackupTest {

  private static final String MAKE =
      """
      mkdir in && for n in 0 1 4097 131073 9000000 30000000; do head -c $n /dev/urandom > in/$n; done &&
      $MILLRACE mb hot && $MILLRACE mb cold --policy 'erasure(2,1)' && $MILLRACE backup init usb --json > key &&
      for bucket in hot cold; do $MILLRACE put in/ $bucket/in/ && $MILLRACE put in/9000000 $bucket/doomed/a || exit; done
      """;

  /// A version with the seed of its bytes.
  private record Written(ObjectInfo info, int seed) {}

  @TempDir Path work;
  private final Queue<Written> acknowledged = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean working = new AtomicBoolean(true);

  @Test
  void everyAcknowledgedVersionComesBackOnOtherMachines() throws Exception {
    Cli cli = Cli.of(work.resolve("home"), work);
    List<Written> before;
    try (var local = new Server("backup", cli, List.of("local", "3", "--restart", "never"));
        Cluster cluster = Cluster.ofLocal(local, cli)) {
      shell(cli, MAKE);
      Thread people = Thread.ofPlatform().start(() -> writeAndDelete(cluster));
      try {
        during(
            cli,
            () -> {
              // A command would take longer to start than the backup takes to end.
              cluster.client().admin().rotateKey();
              shell(
                  cli,
                  "$MILLRACE rm -r hot/doomed/ cold/doomed/ && $MILLRACE rm -r --old-versions hot/doomed/ cold/doomed/");
            });
        shell(cli, "$MILLRACE put in/ cold/later/ && $MILLRACE put in/ hot/later/");
        int earlier = acknowledged.size();
        Await.until("writes under the new key", acknowledged::size, now -> now > earlier + 10);
        NodeStatus leader;
        try (Cluster rotated = Cluster.ofLocal(local, cli)) {
          leader = rotated.leader();
        }
        before = List.copyOf(acknowledged);
        during(cliAt(leader), () -> local.killChild(leader.pid()));
      } finally {
        working.set(false);
        people.join();
      }
      Path pack = Homes.largest(work.resolve("usb/packs"), "");
      Homes.flipBit(pack, 1_000_000);
      assertThat(cluster.refused("backup", "verify")).contains(pack.getFileName().toString());
      shell(cli, "$MILLRACE backup run && $MILLRACE backup verify");
      shell(
          cli,
          "$MILLRACE backup get usb cold/in/ -o mr://hot/back/ && $MILLRACE cat hot/back/30000000 | cmp - in/30000000");
    }
    Homes.delete(work.resolve("home"));
    restoreClusterFromSecondSnapshot(before);

    Cli alone = Cli.of(work.resolve("alone"), work);
    shell(
        alone,
        restore(1)
            + " && $MILLRACE cat cold/doomed/a | cmp - in/9000000 && $MILLRACE put in/131073 cold/new && $MILLRACE health");
    Cluster.assertStored(alone, "cold/in/", work.resolve("in"));
  }

  private void restoreClusterFromSecondSnapshot(List<Written> expected) throws Exception {
    try (var machines = new Machines("restored", 3, work)) {
      Cli first = machines.all().getFirst().cli();
      shell(first, restore(2) + " --cluster");
      Cluster cluster = machines.found("master,storage,gateway,worker");
      assertThat(cluster.refused("backup", "resume")).contains("backup fill");
      cluster.ok("backup", "fill");
      cluster.awaitHealth();
      assertThat(cluster.ok("health")).contains("paused", "erasure(2,1)");
      cluster.ok("backup", "resume");
      machines.follower().kill();
      Cluster.assertStored(cluster.cli(), "cold/later/", work.resolve("in"));
      Cluster.assertStored(cluster.cli(), "hot/in/", work.resolve("in"));
      for (Written written : expected) {
        var ref =
            new ObjectRef(
                written.info.bucket(), written.info.key(), Optional.of(written.info.id()));
        var bytes = new ByteArrayOutputStream();
        try (OpenObject object = cluster.client().files().open(ref, ByteRange.whole())) {
          assertThat(object.info().createdMillis()).isEqualTo(written.info.createdMillis());
          object.writeTo(bytes);
        }
        assertThat(bytes.toByteArray()).isEqualTo(content(written.seed));
      }
    }
  }

  private static String restore(int snapshot) {
    return "$MILLRACE backup restore usb --recovery-key-stdin < key --snapshot $(ls usb/snapshots | sed -n "
        + snapshot
        + "p)";
  }

  /// A backup runs at the master whose gateway is asked.
  private Cli cliAt(NodeStatus node) throws IOException {
    for (int number = 1; ; number++) {
      Path home = work.resolve("home/local/" + number);
      if (Homes.id(home).equals(node.member().id())) {
        return Cli.of(home, work);
      }
    }
  }

  private interface Disturbance {
    void run() throws Exception;
  }

  /// Disturbs a backup as soon as it has written a pack. The backup must succeed.
  private void during(Cli cli, Disturbance disturbance) throws Exception {
    long packs = count("packs");
    long snapshots = count("snapshots");
    var backup = new FutureTask<>(() -> Cluster.ends(cli, 0, "backup", "run"));
    Thread.ofPlatform().start(backup);
    Await.until("a pack", () -> count("packs"), now -> now > packs || backup.isDone());
    disturbance.run();
    assertThat(backup.get()).contains("made snapshot");
    assertThat(count("snapshots")).isGreaterThan(snapshots);
  }

  private long count(String folder) throws IOException {
    try (Stream<Path> files =
        Files.walk(Files.createDirectories(work.resolve("usb").resolve(folder)))) {
      return files.filter(Files::isRegularFile).count();
    }
  }

  private void writeAndDelete(Cluster cluster) {
    for (int seed = 0; working.get(); seed++) {
      var request =
          PutRequest.of(
              new BucketName(seed % 2 == 0 ? "hot" : "cold"), new ObjectKey("work/" + seed % 7));
      try (Millrace client = cluster.client(seed)) {
        acknowledged.add(
            new Written(
                client.files().put(request, new ByteArrayInputStream(content(seed))), seed));
        if (seed % 5 == 0) {
          client.files().delete(request.bucket(), request.key());
        }
      } catch (MillraceException _) {
        // A write that was not acknowledged may be there or not.
      }
      Waits.pause("people", Duration.ofMillis(100));
    }
  }

  private static byte[] content(int seed) {
    byte[] bytes = new byte[List.of(100, 9_000, 300_000).get(seed % 3)];
    new Random(seed).nextBytes(bytes);
    return bytes;
  }

  private static void shell(Cli cli, String script) throws Exception {
    Cli.Result result = cli.shell(script);
    assertThat(result.status()).as("%s: %s", script, result).isZero();
  }
}
