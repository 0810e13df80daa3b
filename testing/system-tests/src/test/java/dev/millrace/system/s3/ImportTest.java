package dev.millrace.system.s3;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.millrace.system.cluster.Await;
import dev.millrace.system.cluster.Server;
import dev.millrace.system.manual.PageCommands;
import dev.millrace.system.process.Cli;
import dev.millrace.testkit.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `import s3` from real servers. boto3 fills the source, and shows both sides.
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class ImportTest {
  private static final List<String> UP = List.of("up", "--port", "0");
  private static final String URL = "AWS_ENDPOINT_URL";

  /// More than a page of a listing has.
  private static final int MANY = 1010;

  @TempDir Path work;

  @Test
  void aBucketOfAnEndpointArrivesOnceWithItsHistory() throws Exception {
    Cli cli = Cli.of(work.resolve("home"), work);
    try (Server node = new Server("import", cli, UP)) {
      Map<String, String> own = keyOf(node, cli);
      history(own, "fill", "2");
      String[] words = {"import", "s3", own.get(URL) + "/kept", "--to", "copy", "--json"};

      assertThat(counts(cli.run(own, words))).containsExactly(10, 2, 0);
      assertThat(counts(cli.run(own, words))).containsExactly(0, 0, 12);

      String[] shown = history(own, "show", "kept", "copy").split("\n\n", -1);
      assertThat(shown[1]).isEqualTo(shown[0]).contains("delete marker", "red", "x y", "gzip");
    }
  }

  @Test
  @Tag("full")
  void allOfMinioArrivesOnceAlthoughTheImportIsKilled() throws Exception {
    Cli cli = Cli.of(work.resolve("home"), work);
    int port = FreePorts.next();
    String url = "http://127.0.0.1:" + port;
    Map<String, String> source =
        Map.of(
            URL,
            url,
            "AWS_ACCESS_KEY_ID",
            "importer",
            "AWS_SECRET_ACCESS_KEY",
            "only-for-this-test",
            "AWS_REGION",
            "us-east-1");
    Process minio = startMinio(port);
    try (Server node = new Server("import-minio", cli, UP)) {
      Map<String, String> own = keyOf(node, cli);
      history(source, "fill", Integer.toString(MANY));
      assertThat(counts(cli.run(source, "import", "s3", url + "/kept/in/", "-n", "--json")))
          .containsExactly(2, 0, 0);
      assertThat(cli.run("ls", "kept").status()).isOne();

      killInTheMiddle(cli, source, url);
      List<Integer> resumed = counts(cli.run(source, "import", "s3", url, "--json"));
      assertThat(resumed.getFirst()).isBetween(1, MANY - 1);
      assertThat(resumed.stream().mapToInt(Integer::intValue).sum()).isEqualTo(MANY + 13);

      history(source, "change");
      assertThat(counts(cli.run(source, "import", "s3", url, "--json")))
          .containsExactly(2, 1, MANY + 12);
      assertThat(history(own, "show", "kept", "plain"))
          .isEqualTo(history(source, "show", "kept", "plain"))
          .hasLineCount(MANY + 19);

      Map<String, String> wrong = new HashMap<>(source);
      wrong.put("AWS_SECRET_ACCESS_KEY", "another");
      assertThat(cli.run(wrong, "import", "s3", url).err())
          .contains("SignatureDoesNotMatch", "AWS_SECRET_ACCESS_KEY");
    } finally {
      minio.destroyForcibly().waitFor();
    }
  }

  @Test
  @Tag("full")
  void theTutorialMovesABucketIn() throws Exception {
    int port = FreePorts.next();
    Map<String, String> variables =
        Map.of(
            "MINIO", "http://127.0.0.1:" + port,
            "AWS_ACCESS_KEY_ID", "importer",
            "AWS_SECRET_ACCESS_KEY", "only-for-this-test",
            "AWS_EC2_METADATA_DISABLED", "true",
            "AWS_CONFIG_FILE", "/dev/null",
            "AWS_SHARED_CREDENTIALS_FILE", "/dev/null",
            "no_proxy", "127.0.0.1",
            "PATH", OutsideTools.conda() + ":" + System.getenv("PATH"));
    Process minio = startMinio(port);
    try (PageCommands reader = new PageCommands(work)) {
      reader.follow("docs/start-minio.md", variables);
      assertThat(work.resolve("copy/bed-3.csv"))
          .hasSameBinaryContentAs(work.resolve("docs/examples/samples/recordings/bed-3.csv"));
    } finally {
      minio.destroyForcibly().waitFor();
    }
  }

  private void killInTheMiddle(Cli cli, Map<String, String> source, String url) throws Exception {
    ProcessBuilder builder = cli.builder(cli.words("import", "s3", url));
    builder.environment().putAll(source);
    Process process =
        builder.redirectErrorStream(true).redirectOutput(work.resolve("killed").toFile()).start();
    try {
      Await.until(
          "some versions",
          () -> cli.run("stat", "kept/many").status() == 0 || !process.isAlive(),
          Boolean::booleanValue);
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly().waitFor();
    }
  }

  private Process startMinio(int port) throws Exception {
    Path log = work.resolve("minio.log");
    Process minio =
        OutsideTools.isolated(
                work,
                Map.of(
                    "MINIO_ROOT_USER", "importer",
                    "MINIO_ROOT_PASSWORD", "only-for-this-test",
                    "MINIO_UPDATE", "off",
                    "MINIO_BROWSER", "off",
                    "MINIO_CI_CD", "on"),
                List.of(
                    OutsideTools.conda().resolve("minio").toString(),
                    "server",
                    "--address=127.0.0.1:" + port,
                    "minio-data"))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      Await.until("MinIO", () -> Files.readString(log), text -> text.contains("API:"));
      return minio;
    } catch (Exception | AssertionError e) {
      minio.destroyForcibly();
      throw e;
    }
  }

  /// The variables for the endpoint of a node, with the key of an administrator.
  private static Map<String, String> keyOf(Server node, Cli cli) throws Exception {
    node.awaitOutput("S3 is at");
    Cli.Result key =
        cli.shell("$MILLRACE users add anna --role administrator >&2 && $MILLRACE users key anna");
    assertThat(key.status()).as(key.err()).isZero();
    Map<String, String> variables = new HashMap<>();
    key.out().lines().map(line -> line.split("=", 2)).forEach(it -> variables.put(it[0], it[1]));
    return variables;
  }

  private String history(Map<String, String> server, String... words) throws Exception {
    List<String> command = new ArrayList<>();
    command.add("/usr/bin/python3");
    command.add(OutsideTools.STORIES.resolve("history.py").toString());
    command.addAll(List.of(words));
    return OutsideTools.run(OutsideTools.isolated(work, server, command), work.resolve("shown"));
  }

  /// The versions and delete markers that were imported, and those that were there.
  private static List<Integer> counts(Cli.Result result) throws Exception {
    assertThat(result.status()).as(result.err()).isZero();
    JsonNode json = new ObjectMapper().readTree(result.out());
    return List.of("versions", "deleteMarkers", "present").stream()
        .map(field -> json.required(field).intValue())
        .toList();
  }
}
