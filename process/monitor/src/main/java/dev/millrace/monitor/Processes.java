package dev.millrace.monitor;

import dev.millrace.base.Clock;
import dev.millrace.base.Waits;
import dev.millrace.home.Home;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds and ends processes, also those that another process started.
final class Processes {
  private static final Duration POLL = Duration.ofMillis(20);

  private static final Pattern UNIT = Pattern.compile("/(millrace-(?:node|monitor))\\.service\\b");

  private Processes() {}

  /// Whether the process runs. To the JDK a process is alive until its parent has collected it, and
  /// the first process of a container may never collect an orphan.
  static boolean runs(ProcessHandle process) {
    // house: this runs several times a second, and a channel costs several times as much
    try (var file = new FileInputStream("/proc/" + process.pid() + "/stat")) {
      String stat = new String(file.readAllBytes(), StandardCharsets.ISO_8859_1);
      return !stat.startsWith(") Z", stat.lastIndexOf(')')) && process.isAlive();
    } catch (IOException e) {
      return process.isAlive();
    }
  }

  /// The process that has the lock of a folder, if it runs this command of Millrace.
  static Optional<ProcessHandle> holding(Path folder, String command) {
    return Home.holders(folder).stream()
        .filter(holder -> hasOpen(holder.pid(), folder.resolve("lock")))
        .flatMap(holder -> ProcessHandle.of(holder.pid()).stream())
        .filter(
            process -> process.info().arguments().map(List::of).orElse(List.of()).contains(command))
        .findFirst();
  }

  /// Millrace's own unit of systemd that has started a process.
  static Optional<String> unit(ProcessHandle process) {
    try {
      return UNIT.matcher(Files.readString(about(process.pid()).resolve("cgroup")))
          .results()
          .map(found -> found.group(1))
          .findFirst();
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /// Holders are found by the number of the file, which a home on another disk may have, too.
  private static boolean hasOpen(long pid, Path file) {
    try (Stream<Path> descriptors = Files.list(about(pid).resolve("fd"))) {
      return descriptors.anyMatch(descriptor -> isSame(descriptor, file));
    } catch (IOException | UncheckedIOException e) {
      return false;
    }
  }

  private static boolean isSame(Path descriptor, Path file) {
    try {
      return Files.isSameFile(descriptor, file);
    } catch (IOException e) {
      return false; // It was closed after it was listed.
    }
  }

  private static Path about(long pid) {
    return Path.of("/proc", Long.toString(pid));
  }

  /// Asks processes to stop, and waits for them for a while.
  static void stop(List<ProcessHandle> processes, Duration atMost) {
    processes.forEach(ProcessHandle::destroy);
    await(processes, atMost);
  }

  /// Kills processes, and waits for them for a while.
  static void kill(List<ProcessHandle> processes, Duration atMost) {
    processes.forEach(ProcessHandle::destroyForcibly);
    await(processes, atMost);
  }

  private static void await(List<ProcessHandle> processes, Duration atMost) {
    long start = Clock.system().nanoTime();
    while (processes.stream().anyMatch(Processes::runs)
        && Clock.system().nanoTime() - start < atMost.toNanos()) {
      Waits.uninterrupted(() -> Thread.sleep(POLL));
    }
  }
}
