package dev.millrace.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Clock;
import dev.millrace.base.MillraceException;
import dev.millrace.client.Files.PutRequest;
import dev.millrace.client.Millrace;
import dev.millrace.model.BucketName;
import dev.millrace.model.ByteRange;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.system.process.Cli;
import dev.millrace.testkit.Await;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A cluster whose machine other programs keep busy becomes slower, and does not fail.
@Tag("full")
@Tag("cluster")
@Tag("optimized")
final class OverloadTest {
  private static final BucketName BUCKET = new BucketName("lab");
  private static final int CLIENTS = 32;
  private static final int FILE_BYTES = 64 << 10;

  /// 45 for two processors.
  private static final int SPINNERS = 45 * Runtime.getRuntime().availableProcessors() / 2;

  private static final Duration WARM_UP = Duration.ofSeconds(5);
  private static final Duration LOAD = Duration.ofSeconds(60);

  private final AtomicLong numbers = new AtomicLong();
  private final Queue<Long> stored = new ConcurrentLinkedQueue<>();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicLong slowestMillis = new AtomicLong();
  private final List<Process> spinners = new ArrayList<>();

  @Test
  void noPutFailsBesideBusyProcesses(@TempDir Path work) throws Exception {
    Cli cli = Cli.of(work.resolve("home"), work);
    List<String> words =
        List.of("local", "3", "--restart", "never", "--set", "cluster.election-timeout=500");
    try (Server local = new Server("overload", cli, words);
        Cluster cluster = Cluster.ofLocal(local, cli)) {
      cluster.ok("mb", BUCKET.toString());
      putFor(WARM_UP, cluster);
      int before = stored.size();
      slowestMillis.set(0);
      try {
        startSpinners();
        putFor(LOAD, cluster);
      } finally {
        spinners.forEach(Process::destroy);
      }
      System.out.printf(
          "overload: %d puts before, %d under load, %d failed, slowest %s ms%n",
          before, stored.size() - before, failures.size(), slowestMillis);

      assertThat(failures).isEmpty();
      assertThat(stored.size() - before).isGreaterThan(CLIENTS);
      for (long number : stored) {
        var out = new ByteArrayOutputStream();
        var _ =
            cluster
                .client()
                .files()
                .get(ObjectRef.current(BUCKET, key(number)), ByteRange.whole(), out);
        assertThat(out.toByteArray()).isEqualTo(bytes(number));
      }
    }
  }

  /// They end by themselves if this process is killed.
  private void startSpinners() throws IOException {
    String seconds = Long.toString(2 * LOAD.toSeconds());
    for (int i = 0; i < SPINNERS; i++) {
      spinners.add(
          new ProcessBuilder("timeout", seconds, "sh", "-c", "while :; do :; done").start());
    }
  }

  private void putFor(Duration time, Cluster cluster) throws Exception {
    long startNanos = Clock.system().nanoTime();
    List<Future<?>> clients = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(CLIENTS)) {
      for (int i = 0; i < CLIENTS; i++) {
        Millrace client = cluster.client(i);
        clients.add(
            threads.submit(() -> {
              try (client) {
                while (Await.millisSince(startNanos) < time.toMillis()) {
                  put(client, numbers.incrementAndGet());
                }
              }
            }));
      }
    }
    for (Future<?> client : clients) {
      client.get();
    }
  }

  /// The body is a stream, so that the client can't hide a failure by sending it again.
  private void put(Millrace client, long number) {
    long startNanos = Clock.system().nanoTime();
    try {
      var _ =
          client
              .files()
              .put(PutRequest.of(BUCKET, key(number)), new ByteArrayInputStream(bytes(number)));
      stored.add(number);
    } catch (MillraceException e) {
      failures.add(e.code() + ": " + e.getMessage());
    }
    slowestMillis.accumulateAndGet(Await.millisSince(startNanos), Math::max);
  }

  private static ObjectKey key(long number) {
    return new ObjectKey("file-" + number);
  }

  private static byte[] bytes(long number) {
    byte[] bytes = new byte[FILE_BYTES];
    new SplittableRandom(number).nextBytes(bytes);
    return bytes;
  }
}
