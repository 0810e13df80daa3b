package dev.millrace.runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the tests of [Samples] in real JVMs.
@Tag("slow")
final class RunnerTest {
  @TempDir Path root;

  /// Its name keeps it out of ordinary runs.
  static final class Samples {
    @Test
    void passesOnceItMay(@TempDir Path temp) throws IOException {
      Files.writeString(temp.resolve("node.log"), "last words");
      assertThat(Path.of("allowed")).exists();
    }

    @Test
    void endsItsJvm() {
      Runtime.getRuntime().halt(0);
    }

    @Test
    void leavesTwoNetworks() throws Exception {
      String script =
          """
          for bridge in $1 ${1}0; do
            ip link add $bridge type bridge
            ip netns add $bridge-1
          done
          ip link set $1 alias "$2"
          ip link set ${1}0 alias "${2}0"
          """;
      shell(script, Files.readString(Path.of("bridge")), System.getProperty("java.io.tmpdir"));
    }

    @Test
    void hangs() throws IOException {
      Runtime.getRuntime().addShutdownHook(new Thread(new Semaphore(0)::acquireUninterruptibly));
      long child = new ProcessBuilder("sleep", "1000").start().pid();
      Files.writeString(Path.of("pids"), ProcessHandle.current().pid() + "\n" + child);
      new Semaphore(0).acquireUninterruptibly();
    }
  }

  private Result run(String method, Duration timeout) throws Exception {
    String id =
        "[engine:junit-jupiter]/[class:%s]/[method:%s]".formatted(Samples.class.getName(), method);
    var test =
        new TestClass("Samples", List.of(new TestMethod("", "Samples", method, id, Set.of())));
    try (var forks = new Forks(root, List.of(), timeout)) {
      return forks.run(test, root.resolve("log"));
    }
  }

  @Test
  void aFailedTestKeepsItsLogs() throws Exception {
    String method = "passesOnceItMay(java.nio.file.Path)";
    assertThat(run(method, Duration.ofMinutes(5)).failures()).isOne();
    assertThat(Report.failure(root.resolve("log"))).anyMatch(line -> line.contains("allowed"));
    assertThat(root.resolve("Samples")).isDirectoryRecursivelyContaining("glob:**/node.log");

    Files.createFile(root.resolve("allowed"));
    assertThat(run(method, Duration.ofMinutes(5)).passed()).isTrue();
  }

  @Test
  void aJvmThatEndsIsAFailure() throws Exception {
    assertThat(run("endsItsJvm()", Duration.ofMinutes(5)).passed()).isFalse();
    assertThat(root.resolve("log")).content().contains("the JVM has ended");
  }

  @Test
  @Tag("full")
  void aJvmThatHangsIsEndedWithItsChildren() throws Exception {
    assertThat(run("hangs()", Duration.ofSeconds(25)).passed()).isFalse();

    assertThat(Files.readAllLines(root.resolve("pids")))
        .hasSize(2)
        .allMatch(pid ->
            ProcessHandle.of(Long.parseLong(pid)).flatMap(it -> it.info().command()).isEmpty());
  }

  @Test
  @Tag("needs:root")
  @Tag("needs:netns")
  void onlyTheNetworkOfAnEndedJvmIsDeleted() throws Exception {
    String own = "mrrun" + ProcessHandle.current().pid();
    String other = own + "0";
    write("bridge", own);
    try {
      assertThat(run("leavesTwoNetworks()", Duration.ofMinutes(5)).passed()).isTrue();

      assertThat(Path.of("/sys/class/net", own)).doesNotExist();
      assertThat(Path.of("/run/netns", own + "-1")).doesNotExist();
      assertThat(Path.of("/sys/class/net", other)).exists();
      assertThat(Path.of("/run/netns", other + "-1")).exists();
    } finally {
      shell("for it; do ip netns delete $it-1 || :; ip link delete $it || :; done", own, other);
    }
  }

  private static void shell(String script, String first, String second) throws Exception {
    assertThat(new ProcessBuilder("bash", "-ec", script, "-", first, second).start().waitFor())
        .isZero();
  }

  @Test
  void aRunGoesOnFromItsJournalAndRepeatsAFailureOnlyWhenAsked() throws Exception {
    String name = SelectionTest.class.getName();
    write("pom.xml", "<module>one</module>");
    write("one/target/test-class-path", "");
    write("one/src/test/java/" + name.replace('.', '/') + ".java", "");
    write("testing/durations", "");
    write("testing/system-tests/pom.xml", "");
    write("target/check/journal", name + " 1 1 0 0\n" + name + " 1 0 0");
    write("target/check/logs/" + name + ".log", ForkMain.FAILED + "earlier");

    assertThat(runner(false, 1)).contains("keep their results", "earlier").doesNotContain("1/1");
    assertThat(runner(true, 0)).contains("1/1 ok");
    assertThat(runner(true, 0)).doesNotContain("1/1");

    write("target/check/changed", "");
    assertThat(runner(false, 2)).contains("no test is selected");
  }

  private String runner(boolean failed, int status) throws Exception {
    Process process =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                "-Dcheck.failed=" + failed,
                Runner.class.getName())
            .directory(root.toFile())
            .redirectErrorStream(true)
            .start();
    String output = process.inputReader(UTF_8).readAllAsString();
    assertThat(process.waitFor()).as(output).isEqualTo(status);
    return output;
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).resolveSibling(""));
    Files.writeString(root.resolve(name), text);
  }
}
