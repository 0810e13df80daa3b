package dev.millrace.system.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import dev.millrace.system.process.LoopDisk;
import dev.millrace.testkit.Await;
import dev.millrace.testkit.TestTags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// A command that runs until it is ended: `millrace up` or `millrace local`. Its output stays in
/// `target/cluster-logs`, for the person who reads a failure. So do the logs of the nodes of
/// `local`.
public final class Server implements AutoCloseable {
  /// Short enough for a test, and long enough for a busy machine.
  private static final List<String> SETTINGS =
      List.of(
          "cluster.election-timeout=" + Cluster.ELECTION_MILLIS,
          "cluster.lost-after=5",
          "cluster.repair-after=10");

  private static final int STOP_SECONDS = 90;

  private final Process process;
  private final Path localHomes;
  private final Path log;
  private final int logOffset;

  public Server(String name, Cli cli, List<String> arguments) throws IOException {
    if (arguments.contains("--join")
        || (arguments.getFirst().equals("local") && !arguments.get(1).equals("1"))) {
      TestTags.require("cluster");
    }
    List<String> words = new ArrayList<>(arguments);
    for (String setting : SETTINGS) {
      String key = setting.substring(0, setting.indexOf('=') + 1);
      if (arguments.stream().noneMatch(word -> word.startsWith(key))) {
        words.addAll(List.of("--set", setting));
      }
    }
    log = logs().resolve(name + ".log");
    localHomes = cli.home().resolve("local");
    logOffset = Files.exists(log) ? Math.toIntExact(Files.size(log)) : 0;
    ProcessBuilder builder = cli.builder(cli.words(words.toArray(String[]::new)));
    builder.environment().put("MILLRACE_LOG_STDERR", "1");
    builder.environment().put("MILLRACE_JAVA_OPTS", Cli.javaOptions("-Xmx192m"));
    process =
        builder
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
  }

  /// The words of `up` for a node of a cluster on this machine.
  static List<String> upOnFreePorts(String... options) {
    List<String> words = new ArrayList<>(List.of("up", "--port", "0"));
    for (String port : List.of("control", "data", "raft")) {
      words.addAll(List.of("--set", "cluster." + port + "-port=0"));
    }
    words.addAll(List.of(options));
    return words;
  }

  /// The folder with the logs of this test run.
  public static Path logs() throws IOException {
    Path logs = Path.of("target", "cluster-logs", Long.toString(ProcessHandle.current().pid()));
    return Files.createDirectories(logs).toAbsolutePath();
  }

  public boolean runs() {
    return process.isAlive();
  }

  long pid() {
    return process.pid();
  }

  /// What it has written since it was started.
  public String output() throws IOException {
    byte[] all = Files.readAllBytes(log);
    return new String(all, logOffset, all.length - logOffset, UTF_8);
  }

  public void awaitOutput(String text) throws Exception {
    Await.until(
        "'" + text + "' in " + log,
        () -> !runs() || output().contains(text),
        Boolean::booleanValue);
    assertThat(output()).contains(text);
  }

  public void signal(String name) throws IOException {
    signal(process.pid(), name);
  }

  static void signal(long pid, String name) throws IOException {
    LoopDisk.run("bash", "-c", "kill -" + name + " " + pid);
  }

  Stream<ProcessHandle> children() {
    return process.descendants();
  }

  /// Ends one of the processes that it has started with `kill -9`.
  public void killChild(long pid) {
    children().filter(child -> child.pid() == pid).findFirst().orElseThrow().destroyForcibly();
  }

  /// Asks it to end, and waits for that.
  public void stop() throws InterruptedException {
    process.destroy();
    assertThat(process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)).as("%s ends", log).isTrue();
  }

  /// Ends it and all that it has started with `kill -9`.
  @Override
  public void close() {
    List<ProcessHandle> children = process.descendants().toList();
    process.destroyForcibly();
    children.forEach(ProcessHandle::destroyForcibly);
    try {
      process.waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    keepLogsOfNodes();
  }

  /// The homes are deleted after the test. `output.log` also has the last words of the JVM.
  private void keepLogsOfNodes() {
    for (int number = 1; Files.isDirectory(localHomes.resolve("" + number)); number++) {
      Path output = localHomes.resolve(number + "/logs/output.log");
      try {
        Files.copy(output, Path.of(log + "." + number), StandardCopyOption.REPLACE_EXISTING);
      } catch (IOException e) {
        System.out.println("not kept: " + e);
      }
    }
  }
}
