package dev.millrace.system.runs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.cluster.Server;
import dev.millrace.system.process.Cli;
import dev.millrace.system.process.UpNode;
import dev.millrace.testkit.TestImages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Commands in a Debian and a BusyBox image give the same results as under Podman. Millrace's nodes
/// run as an ordinary user.
@Tag("full")
@Tag("needs:root")
@Tag("needs:sandbox")
@Tag("needs:podman")
@Tag("needs:busybox")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // JUnit calls askPodman first
final class PodmanComparisonTest {
  private static final List<String> IMAGES = List.of("debian", "busybox");
  private static final String INPUT = "pear\nÄpfel\nfig\nFig\npear\n";
  private static final int FILES = 6;

  private static final String MAP =
      """
      sort | uniq -c; id -u; echo "$PATH ${TOOL_HOME-none}"; ls /usr/bin | md5sum
      cat /etc/debian_version 2> /dev/null || echo other; echo é | wc -m; md5sum < /bin/sh
      echo a > /var/tmp/a; echo b > /dev/shm/b; cat /var/tmp/a /dev/shm/b
      (echo > /usr/bin/new) 2> /dev/null || echo read-only; command -v python3 || echo none
      """;

  private static final String REDUCE = "uniq -c";

  /// Podman refuses a long path for its run folder. Its default limits can be above those of this
  /// process, and crun needs a single version of cgroups.
  private static final String PODMAN =
      """
      set -e
      state=$(mktemp -d /run/podman-XXXXXX)
      podman="podman --root $state/images --runroot $state/run --storage-driver vfs --runtime runc --events-backend none"
      trap 'umount "$state"/images/vfs 2> /dev/null || true; rm -rf "$state"' EXIT
      id=$($podman pull --quiet "docker-archive:$IMAGE.tar")
      for script in "$MAP" "sort | $REDUCE"; do
        $podman run --rm --interactive --read-only --network none --user 1000:1000 --http-proxy=false \\
          --ulimit nofile=1024:1024 --ulimit nproc=4096:4096 "$id" sh -c "$script" < in/0
        printf '\\0'
      done
      """;

  private final Map<String, List<String>> expected = new HashMap<>();
  private Path work;

  @BeforeAll
  void askPodman(@TempDir Path folder) throws Exception {
    work = Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
    Cli root = Cli.of(work.resolve("unused"), work);
    var _ = TestImages.busybox(work);
    var _ =
        DebianImage.write(
            root,
            "/usr/bin/cat /usr/bin/md5sum /usr/bin/id /usr/bin/ls /usr/bin/sort /usr/bin/uniq /usr/bin/wc");
    Path inputs = Files.createDirectory(work.resolve("in"));
    for (int i = 0; i < FILES; i++) {
      Files.writeString(inputs.resolve(Integer.toString(i)), INPUT);
    }
    for (String image : IMAGES) {
      String printed =
          done(root.shell(Map.of("IMAGE", image, "MAP", MAP, "REDUCE", REDUCE), PODMAN));
      expected.put(image, List.of(printed.split("\0", -1)));
    }
  }

  @Test
  void onOneNode() throws Exception {
    Cli cli = Cli.of(work.resolve("one"), work);
    try (UpNode _ = UpNode.start(asOrdinaryUser(cli))) {
      compare(cli);
    }
  }

  @Test
  @Tag("cluster")
  void onThreeNodes() throws Exception {
    Cli cli = Cli.of(work.resolve("three"), work);
    List<String> words = List.of("local", "3", "--masters", "1", "--restart", "never");
    try (Server local = new Server("images", asOrdinaryUser(cli), words)) {
      local.awaitOutput("\nready");
      compare(cli);
      local.stop();
    }
  }

  private static Cli asOrdinaryUser(Cli cli) {
    return cli.wrappedBy("setpriv", "--reuid", "nobody", "--regid", "nogroup", "--clear-groups");
  }

  private void compare(Cli cli) throws Exception {
    done(cli.run("mb", "lab"));
    done(cli.run("put", "in/", "lab/in/"));
    for (String image : IMAGES) {
      List<String> podman = expected.getOrDefault(image, List.of());
      done(cli.run("environments", "add", image, image + ".tar"));
      String environment = "--environment=" + image;
      String outputs = "mr://lab/" + image + "/";
      done(cli.run("run", environment, "--each", "--exec", MAP, "mr://lab/in/", "-o", outputs));
      assertThat(done(cli.run("cat", outputs + "*"))).isEqualTo(podman.getFirst().repeat(FILES));

      String toFile = "{ " + MAP + "} < {} > result";
      done(
          cli.run(
              "run",
              environment,
              "--files",
              "--as-file",
              "--exec",
              toFile,
              "mr://lab/in/0",
              "-o",
              outputs + "files/"));
      assertThat(done(cli.run("cat", outputs + "files/result"))).isEqualTo(podman.getFirst());

      String counted =
          done(
              cli.run(
                  "run",
                  environment,
                  "--exec",
                  "cat",
                  "--reduce",
                  REDUCE,
                  "--by-key",
                  "--key-separator=\\t",
                  "mr://lab/in/0"));
      assertThat(counted.lines())
          .containsExactlyInAnyOrderElementsOf(podman.get(1).lines().toList());
    }
  }

  private static String done(Cli.Result result) {
    assertThat(result.status()).as(result.err()).isZero();
    return result.out();
  }
}
