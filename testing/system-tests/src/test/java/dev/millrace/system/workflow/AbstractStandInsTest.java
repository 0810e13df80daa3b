package dev.millrace.system.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import dev.millrace.system.process.UpNode;
import dev.millrace.system.s3.OutsideTools;
import dev.millrace.testkit.TestImages;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A node, and a PC on which an ordinary account runs shell scripts in place of an engine.
@Tag("full")
@Tag("optimized")
@Tag("needs:busybox")
@Tag("needs:fuse")
@Tag("needs:procps")
@Tag("needs:sandbox")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class AbstractStandInsTest {
  static final String PRELUDE =
      "set -eu; step() { docker run --rm -i -v \"$PWD:/w\" -w /w busybox sh -c \"$1\"; }\n";

  Path work;
  UpNode node;
  Cli pc;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    work = folder;
    Cli server = Cli.of(work.resolve("home"), work);
    node = UpNode.start(server);
    pc = Cli.of(work.resolve("pc"), work);
    ok(
        server.shell(
            "echo long-password | $MILLRACE users add anna --commands yes --password-stdin"));
    ok(
        pc.shell(
            "echo long-password | $MILLRACE login http://%s --user anna --password-stdin"
                .formatted(node.firstRunLink().getAuthority())));
    ok(pc.run("environments", "add", "busybox", TestImages.busybox(work).toString()));
  }

  @AfterAll
  void stop() throws Exception {
    node.close();
  }

  static String ok(Cli.Result result) {
    assertThat(result.status()).as(result.out() + result.err()).isZero();
    return result.out();
  }

  Map<String, String> variables() {
    return Map.of(
        "PATH",
        OutsideTools.offlinePath(),
        "XDG_STATE_HOME",
        work + "/state",
        "LOCAL",
        work.toString(),
        "SECRET",
        "hidden");
  }

  static String[] words(String folder, String script) {
    return new String[] {"workflow", "anna/" + folder, "--", "bash", "-c", PRELUDE + script};
  }

  Cli.Result run(String folder, String script) throws Exception {
    return pc.run(variables(), words(folder, script));
  }
}
