package dev.millrace.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import dev.millrace.testkit.Await;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A shared result with one copy is downloaded three times, the last time while a node is killed.
@Tag("full")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("needs:sandbox")
@Tag("cluster")
@Tag("optimized")
final class PopularResultTest {
  private static final List<String> LOCAL =
      List.of("local", "3", "--masters", "1", "--restart", "never");

  @Test
  void allNodesSendItAndOneMayDie(@TempDir Path work) throws Exception {
    Cli cli = Cli.of(work.resolve("home"), work);
    Cli visitor = Cli.of(work.resolve("no-home"), work);
    byte[] bytes = new byte[40 << 20];
    new SplittableRandom(1).nextBytes(bytes);
    Files.write(work.resolve("file"), bytes);
    try (Server local = new Server("popular", cli, LOCAL);
        Cluster cluster = Cluster.ofLocal(local, cli)) {
      cluster.ok("mb", "lab", "--policy", "replicated(1)");
      cluster.ok("run", "--exec", "cat", "--split", "whole", "file", "-o", "mr://lab/result");
      String url =
          cluster
              .ok("share", "lab/result")
              .lines()
              .filter(line -> line.startsWith("http"))
              .findFirst()
              .orElseThrow();
      for (int i = 0; i < 2; i++) {
        Cli.Result got = visitor.run("get", url, "-o", "got", "--stats");
        assertThat(got.err()).contains("from node", "earlier requests: " + i);
        assertThat(Files.mismatch(work.resolve("got"), work.resolve("file"))).isEqualTo(-1);
      }
      Await.until(
          "parts",
          () ->
              cluster
                  .ok("stat", "lab/result")
                  .lines()
                  .filter(line -> line.startsWith("parts"))
                  .count(),
          nodes -> nodes == 2);
      Path victim =
          cli.home()
              .resolve(Files.exists(cli.home().resolve("local/3/cache")) ? "local/3" : "local/2");
      long pid = Cluster.node(cluster.awaitHealth(), Homes.id(victim)).pid();

      Process third =
          visitor
              .builder(visitor.words("get", url, "--stats"))
              .redirectOutput(ProcessBuilder.Redirect.PIPE)
              .redirectError(work.resolve("stats").toFile())
              .start();
      try (InputStream out = third.getInputStream()) {
        ByteArrayOutputStream got = new ByteArrayOutputStream();
        got.write(out.readNBytes(4 << 20));
        local.killChild(pid);
        out.transferTo(got);
        assertThat(third.waitFor()).as(Files.readString(work.resolve("stats"))).isZero();
        assertThat(Arrays.equals(got.toByteArray(), bytes)).isTrue();
      } finally {
        third.destroy();
      }
      assertThat(work.resolve("stats"))
          .content()
          .contains("which caches parts", "earlier requests: 2");
      assertThat(visitor.home()).doesNotExist();
    }
  }
}
