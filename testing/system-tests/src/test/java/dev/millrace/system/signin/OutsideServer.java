package dev.millrace.system.signin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import dev.millrace.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// A server of others that a test has started.
public record OutsideServer(Process process) implements AutoCloseable {
  /// Keycloak is downloaded and builds itself before it listens.
  private static final Duration START_LIMIT = Duration.ofMinutes(7);

  /// Writes `ca.pem`, and `server.pem` with `server.key` for the name in `$NAME`.
  static final String CERTIFICATES =
      """
      new='openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2'
      $new -subj /CN=authority -keyout ca.key -out ca.pem
      $new -subj /CN=server -CA ca.pem -CAkey ca.key -keyout server.key -out server.pem \
        -addext "subjectAltName=$NAME" -addext basicConstraints=CA:FALSE
      """;

  /// Runs a script that ends by starting the server, and waits until that listens.
  public static OutsideServer start(Cli cli, String script, String host, int port)
      throws Exception {
    Path log = cli.work().resolve("server.log");
    ProcessBuilder builder = cli.builder(List.of("bash", "-ec", "PATH=$PATH:/usr/sbin\n" + script));
    var server =
        new OutsideServer(builder.redirectErrorStream(true).redirectOutput(log.toFile()).start());
    try {
      Await.until(
          "the server listens",
          START_LIMIT,
          () -> !server.process.isAlive() || listens(host, port),
          it -> it);
      assertThat(server.process.isAlive()).as(Files.readString(log)).isTrue();
      return server;
    } catch (Exception | AssertionError e) {
      server.close();
      throw e;
    }
  }

  /// Runs a script that must end with this status, and returns all that it wrote.
  public static String run(Cli cli, int status, String script) throws Exception {
    Cli.Result result = cli.shell("set -e\n" + script);
    assertThat(result.status()).as("%s: %s", script, result).isEqualTo(status);
    return (result.out() + result.err()).strip();
  }

  private static boolean listens(String host, int port) {
    try (var _ = new Socket(InetAddress.ofLiteral(host), port)) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
  }
}
