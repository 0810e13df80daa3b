package dev.millrace.system.releases;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.cluster.Server;
import dev.millrace.system.process.Cli;
import dev.millrace.system.s3.OutsideTools;
import dev.millrace.testkit.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// A server that starts with the last release and is then upgraded to this build, and a PC that is
/// logged in to it. The PC's account may run commands and change the bucket `lab`.
final class UpgradableServer implements AutoCloseable {
  private final Path release;
  private final Cli server;
  private final Cli pc;
  private final int port = FreePorts.next();
  private final List<String> up = List.of("up", "--port", "" + port, "--set", "s3.port=0");
  private Server node;

  /// Starts the last release, without waiting for it. Call [#logIn] next.
  UpgradableServer(Path work) throws Exception {
    release = OutsideTools.folder("last-release").resolve("millrace");
    server = Cli.of(work.resolve("server"), work);
    pc = Cli.of(work.resolve("pc"), work);
    node = new Server("before-upgrade", server.launchedBy(release), up);
  }

  /// Logs the PC in with a token of an ordinary account, as the manual advises for a watcher.
  void logIn() throws Exception {
    node.awaitOutput("S3 is at");
    Map<String, String> variables =
        Map.of(
            "PC", pc.home().toString(),
            "URL", "https://127.0.0.1:" + port,
            "FINGERPRINT", node.output().replaceFirst("(?s).*SHA-256 fingerprint (\\S+).*", "$1"));
    Cli.Result result =
        server
            .launchedBy(release)
            .shell(
                variables,
                """
                set -e
                "$MILLRACE" mb lab
                "$MILLRACE" users add anna --commands yes --password-stdin <<< 'correct horse battery'
                "$MILLRACE" users grant anna lab read,write,delete
                "$MILLRACE" users token anna --json | sed -n 's/.*"token" *: *"\\([^"]*\\)".*/\\1/p' |
                  "$MILLRACE" --home "$PC" login "$URL" --fingerprint "$FINGERPRINT" --token-stdin
                """);
    assertThat(result.status()).as(result.err()).isZero();
  }

  /// This build's command line on the server.
  Cli admin() {
    return server;
  }

  /// The last release's command line on the PC.
  Cli oldPc() {
    return pc.launchedBy(release);
  }

  /// This build's command line on the PC.
  Cli upgradedPc() {
    return pc;
  }

  void stop() throws InterruptedException {
    node.stop();
    node.close();
  }

  void kill() {
    node.close();
  }

  /// Starts this build on the stopped server's home and port.
  void startUpgraded() throws Exception {
    node = new Server("after-upgrade", server, up);
    node.awaitOutput("S3 is at");
  }

  @Override
  public void close() {
    kill();
  }
}
