package dev.millrace.system.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Clock;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/// A node kept running by `millrace up` on a free port.
public final class UpNode implements AutoCloseable {
  private static final int START_SECONDS = Integer.getInteger("millrace.start-seconds", 60);
  private static final int STOP_SECONDS = 20;

  private final Process process;
  private final Thread drain;
  private final Queue<String> said;

  private UpNode(Process process, Thread drain, Queue<String> said) {
    this.said = said;
    this.process = process;
    this.drain = drain;
  }

  /// Starts the node and waits until other commands can find it.
  public static UpNode start(Cli cli) throws IOException, InterruptedException {
    return start(cli, 0);
  }

  /// The same on a given port, for a node that starts again.
  public static UpNode start(Cli cli, int port) throws IOException, InterruptedException {
    Process process = cli.start("up", "--port", Integer.toString(port));
    Queue<String> said = new ConcurrentLinkedQueue<>();
    Thread drain = Thread.ofVirtual().start(() -> drain(process.errorReader(UTF_8), said));
    UpNode node = new UpNode(process, drain, said);
    try {
      node.awaitAddress(cli.home().resolve("node"));
      return node;
    } catch (IOException | InterruptedException e) {
      process.destroyForcibly();
      throw e;
    }
  }

  private void awaitAddress(Path address) throws IOException, InterruptedException {
    long deadline = Clock.system().nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS);
    while (!Files.exists(address)) {
      boolean ended = process.waitFor(20, TimeUnit.MILLISECONDS);
      if (ended) {
        drain.join();
        throw new IOException("up ended with " + process.exitValue() + ": " + said);
      }
      if (Clock.system().nanoTime() > deadline) {
        throw new IOException("up did not start: " + said);
      }
    }
  }

  private static void drain(BufferedReader reader, Queue<String> said) {
    reader.lines().forEach(said::add);
  }

  /// Waits for the link that makes the first administrator.
  public URI firstRunLink() throws IOException, InterruptedException {
    long deadline = Clock.system().nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS);
    do {
      for (String line : said) {
        if (line.contains("/first-run?code=")) {
          return URI.create(line.substring(line.lastIndexOf(' ') + 1));
        }
      }
    } while (!process.waitFor(20, TimeUnit.MILLISECONDS) && Clock.system().nanoTime() < deadline);
    throw new IOException("up printed no link: " + said);
  }

  /// The lines of its standard error so far.
  public List<String> said() {
    return List.copyOf(said);
  }

  public Process process() {
    return process;
  }

  /// Asks the node to stop (SIGTERM) and returns its exit status.
  public int stop() throws IOException, InterruptedException {
    // Process.destroy would close the output that is still being read
    process.toHandle().destroy();
    if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
      process.destroyForcibly();
      throw new IOException("the node did not stop");
    }
    drain.join();
    return process.exitValue();
  }

  @Override
  public void close() throws IOException {
    if (!process.isAlive()) {
      return;
    }
    try {
      stop();
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }
}
