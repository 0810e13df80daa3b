package dev.millrace.system.s3;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.cluster.Server;
import dev.millrace.system.process.Cli;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

/// Runs the command and the variables of the Compose file. It builds no image.
@Tag("full")
@Tag("needs:curl")
final class ContainerFilesTest {
  private static final String PASSWORD = "a-chosen-password";

  @TempDir Path work;

  @Test
  void theNodeTakesAnUploadWithTheRootKeyAtAnAddressThatItWasNotGiven() throws Exception {
    var json = new ObjectMapper();
    List<String> command =
        new ArrayList<>(
            List.of(find("one-node.yaml", " +command: (.*)").getFirst().group(1).split(" ")));
    assertThat(command.removeFirst()).isEqualTo("millrace");
    command.addAll(List.of("--port", "0", "--set", "s3.port=0"));
    List<String> env = new ArrayList<>(List.of("env"));
    for (MatchResult variable : find("one-node.yaml", " +(MILLRACE_\\w+): (.*)")) {
      env.add(variable.group(1) + "=" + variable.group(2).replaceFirst("\\$\\{.*}", PASSWORD));
    }

    Cli cli = Cli.of(work.resolve("home"), work);
    try (var node = new Server("container", cli.wrappedBy(env.toArray(String[]::new)), command)) {
      node.awaitOutput("S3 is at");
      URI s3 =
          URI.create(
              json.readTree(cli.run("status", "--json").out()).at("/processes/0/s3").asString());
      Cli.Result upload =
          cli.shell(
              """
              curl -fsS --noproxy '*' %1$s/minio/health/ready &&
                curl -fsS --noproxy '*' --aws-sigv4 aws:amz:us-east-1:s3 -u admin:%2$s \\
                  -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' -X PUT -d hello %1$s/uploads/greeting
              """
                  .formatted("http://127.0.0.2:" + s3.getPort(), PASSWORD));

      assertThat(upload.status()).as(upload.err()).isZero();
      assertThat(cli.run("cat", "uploads/greeting").out()).isEqualTo("hello");
    }
  }

  private static List<MatchResult> find(String file, String line) throws IOException {
    String text = Files.readString(Cli.LAUNCHER.resolveSibling("deploy/container").resolve(file));
    return Pattern.compile("(?m)^" + line + "$").matcher(text).results().toList();
  }
}
