package dev.millrace.system.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.cluster.Server;
import dev.millrace.system.process.Cli;
import dev.millrace.system.s3.OutsideTools;
import dev.millrace.testkit.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs the scenario in `testing/client` with the client ZIP against a real node.
@Tag("release")
@Tag("needs:python3")
@Tag("needs:sandbox")
@Tag("needs:zip")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class PortableClientTest {
  @TempDir Path work;

  @Test
  void worksWithTheShellLauncher() throws Exception {
    runScenario("", "");
  }

  @Test
  @Tag("fetch:last-release")
  void theClientOfTheLastReleaseWorks() throws Exception {
    runScenario("", OutsideTools.folder("last-release").toString());
  }

  @Test
  @Tag("needs:wine")
  @Tag("needs:mingw")
  @Tag("needs:micromamba")
  @Tag("fetch:windows-jdk")
  void worksUnderWine() throws Exception {
    runScenario(OutsideTools.folder("windows-jdk").resolve("conda/Library/lib/jvm").toString(), "");
  }

  private void runScenario(String windowsJdk, String release) throws Exception {
    Cli cli = Cli.of(work.resolve("home"), work);
    int port = FreePorts.next();
    try (var node =
        new Server(
            "portable",
            cli,
            List.of("up", "--port", "" + port, "--set", "s3.port=0", "--set", "compute.slots=1"))) {
      node.awaitOutput("S3 is at");
      Map<String, String> variables =
          Map.of(
              "URL",
              "https://127.0.0.1:" + port,
              "FINGERPRINT",
              node.output().replaceFirst("(?s).*SHA-256 fingerprint (\\S+).*", "$1"),
              "NODE_HOME",
              cli.home().toString(),
              "JAVA_HOME",
              System.getProperty("java.home"),
              "WINDOWS_JDK",
              windowsJdk,
              "RELEASE",
              release);
      List<String> command =
          List.of(Cli.LAUNCHER.resolveSibling("testing/client/scenario").toString());
      try {
        assertThat(
                OutsideTools.run(
                    OutsideTools.isolated(work, variables, command), work.resolve("log")))
            .contains("all steps passed");
      } finally {
        node.stop();
      }
    }
  }
}
