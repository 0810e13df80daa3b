package dev.millrace.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// A JVM that runs one class after another, with its own folder for temporary files. Not
/// thread-safe.
final class Fork implements AutoCloseable {
  /// In a short life, the optimizing compiler takes more processor time than it saves.
  private static final String QUICK_COMPILER = "-XX:TieredStopAtLevel=1";

  /// Waits for the end of its input, which also comes when the runner is killed. The JVM then has
  /// ten seconds to end. What is left of its process group, its mounts and its files is removed. So
  /// is each bridge whose alias is the JVM's folder, with the namespaces named after the bridge.
  private static final String CLEAN_UP =
      """
      read -r _
      timeout 10 tail --pid="$1" --sleep-interval=0.1 -f /dev/null
      kill -KILL -- "-$1" 2> /dev/null
      for bridge in $(grep -slxF "$2" /sys/class/net/*/ifalias | cut -d / -f 5); do
        for name in $(ip netns list | grep -o "^$bridge-[0-9]*"); do
          ip link delete "$name" 2> /dev/null
          ip netns delete "$name"
        done
        ip link delete "$bridge"
      done
      findmnt -rno TARGET | grep -F "$2/" | sort -r | xargs -r umount --lazy
      rm -rf --one-file-system "$2"
      """;

  private static final String COPY_LOGS =
      """
      cd "$1" && timeout -s KILL 60 find . -xdev -type f -name '*.log' -size -20M -exec cp --parents -t "$2" {} +
      """;

  /// Linux counts processor time in hundredths of a second.
  private static final int TICK_MILLIS = 10;

  private final Process process;
  private final Process cleanUp;
  private final Path temporary;

  /// @param optimized whether this JVM, and each Millrace that it starts, has the optimizing
  ///   compiler
  Fork(Path folder, List<String> jvmOptions, boolean optimized) throws IOException {
    temporary = Files.createTempDirectory("check");
    // Some tests run commands as another user.
    Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rwxr-xr-x"));
    // Ctrl-C must reach only the runner, which would otherwise record this JVM's end as a failure.
    var builder =
        new ProcessBuilder(
            "setsid", Path.of(System.getProperty("java.home"), "bin/java").toString());
    // A background training would outlive the test. The runner has prepared the caches.
    builder.environment().put("MILLRACE_TRAINING", "off");
    if (!optimized) {
      builder.command().addAll(List.of(QUICK_COMPILER, "-XX:ReservedCodeCacheSize=240m"));
      builder.environment().put("MILLRACE_JAVA_OPTS", QUICK_COMPILER);
    }
    builder.command().addAll(jvmOptions);
    builder
        .command()
        .addAll(
            List.of(
                "-Djava.io.tmpdir=" + temporary,
                "-Djunit.jupiter.tempdir.cleanup.mode.default=ON_SUCCESS",
                "-cp",
                System.getProperty("java.class.path"),
                ForkMain.class.getName()));
    process = builder.directory(folder.toFile()).redirectErrorStream(true).start();
    cleanUp = shell(CLEAN_UP, Long.toString(process.pid()), temporary);
  }

  /// Runs a class, and writes its output to `log`. After a failure this JVM must be closed.
  Result run(TestClass test, Path log, Duration timeout) throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    long startCpuMillis = cpuMillis();
    FutureTask<String[]> exchange = new FutureTask<>(() -> exchange(test, log));
    Thread.ofPlatform().daemon().start(exchange);
    String[] counts = {"0", "1"};
    try {
      counts = exchange.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException _) {
      appendFailure(log, "the class has not ended within " + timeout.toSeconds() + " s");
    } catch (ExecutionException e) {
      appendFailure(log, String.valueOf(e.getCause()));
    }
    return new Result(
        test.name(),
        Integer.parseInt(counts[0]),
        Integer.parseInt(counts[1]),
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos),
        Math.max(0, cpuMillis() - startCpuMillis));
  }

  /// Returns the numbers of tests and of failures.
  private String[] exchange(TestClass test, Path log) throws IOException {
    List<String> ids = test.methods().stream().map(TestMethod::id).toList();
    process
        .outputWriter(UTF_8)
        .append(String.join(",", test.tags()) + "\t" + String.join("\t", ids) + "\n")
        .flush();
    BufferedReader output = process.inputReader(UTF_8);
    try (Writer writer =
        Files.newBufferedWriter(log, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        if (line.startsWith(ForkMain.END)) {
          return line.substring(ForkMain.END.length()).split(" ", -1);
        }
        writer.append(line).append('\n').flush();
      }
    }
    throw new EOFException("the JVM has ended in the middle of the class");
  }

  private static void appendFailure(Path log, String why) throws IOException {
    Files.writeString(
        log, ForkMain.FAILED + why + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  /// The fields 14 to 17 of proc_pid_stat(5), or 0 for a dead JVM.
  private long cpuMillis() {
    try {
      String[] fields =
          Files.readString(Path.of("/proc/" + process.pid() + "/stat")).split(" ", -1);
      return Arrays.stream(fields, 13, 17).mapToLong(Long::parseLong).sum() * TICK_MILLIS;
    } catch (IOException _) {
      return 0;
    }
  }

  /// Copies the log files from the temporary folders of failed tests, such as those of nodes.
  void copyLogs(Path folder) throws IOException {
    shell(COPY_LOGS, temporary.toString(), folder).onExit().join();
  }

  private static Process shell(String script, String first, Path second) throws IOException {
    return new ProcessBuilder("setsid", "bash", "-c", script, "-", first, second.toString())
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  /// Ends the JVM and all processes that it has started, and deletes its temporary files.
  @Override
  public void close() throws IOException {
    cleanUp.getOutputStream().close();
    try {
      process.getOutputStream().close();
    } catch (IOException _) {
      // It has ended already.
    }
    cleanUp.onExit().join();
  }
}
