package dev.millrace.system.s3;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.cluster.Server;
import dev.millrace.system.process.Cli;
import dev.millrace.testkit.Await;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// `import s3` from real servers. boto3 fills the source, and shows both sides.
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("needs:boto3")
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

  @ParameterizedTest
  @ValueSource(strings = {"up --port 0", "local 3"})
  @Tag("cluster")
  @Tag("release")
  @Tag("needs:micromamba")
  @Tag("fetch:s3-tools")
  void allOfMinioArrivesOnceAlthoughTheImportIsKilled(String start) throws Exception {
    Cli cli = Cli.of(work.resolve("home"), work);
    var minio = new MinioServer(work);
    String url = minio.url();
    Map<String, String> source =
        Map.of(
            URL,
            url,
            "AWS_ACCESS_KEY_ID",
            MinioServer.USER,
            "AWS_SECRET_ACCESS_KEY",
            MinioServer.PASSWORD,
            "AWS_REGION",
            "us-east-1");
    try (minio;
        Server node = new Server("import-minio", cli, List.of(start.split(" ")))) {
      Map<String, String> own = keyOf(node, cli);
      history(source, "fill", Integer.toString(MANY));
      assertThat(counts(cli.run(source, "import", "s3", url + "/kept/in/", "-n", "--json")))
          .containsExactly(2, 0, 0);
      assertThat(cli.run("ls", "kept").status()).isOne();

      killInTheMiddle(cli, source, url);
      List<Integer> resumed = counts(cli.run(source, "import", "s3", url, "--json"));
      assertThat(resumed.getFirst()).as("imported after the kill").isPositive();
      assertThat(resumed.getLast()).as("imported before the kill").isPositive();
      assertThat(resumed.stream().mapToInt(Integer::intValue).sum()).isEqualTo(MANY + 13);

      history(source, "change");
      assertThat(counts(cli.run(source, "import", "s3", url, "--json")))
          .containsExactly(2, 1, MANY + 12);

      history(source, "remove");
      Cli.Result check = cli.run(source, "import", "s3", url, "--check");
      assertThat(check.status()).isOne();
      assertThat(check.err())
          .contains("kept/story differs", "kept/many differs", "plain/story differs")
          .hasLineCount(3);
      assertThat(counts(cli.run(source, "import", "s3", url, "--mirror", "--json")))
          .containsExactly(0, 0, MANY + 12);
      assertThat(history(own, "show", "kept", "plain"))
          .isEqualTo(history(source, "show", "kept", "plain"))
          .hasLineCount(MANY + 16);

      Map<String, String> wrong = new HashMap<>(source);
      wrong.put("AWS_SECRET_ACCESS_KEY", "another");
      assertThat(cli.run(wrong, "import", "s3", url).err())
          .contains("SignatureDoesNotMatch", "AWS_SECRET_ACCESS_KEY");
    }
  }

  @Test
  @Tag("release")
  @Tag("needs:micromamba")
  @Tag("needs:root")
  @Tag("fetch:s3-tools")
  void aKeyThatOnlyListsAndGetsIsEnoughAlsoAtAHostWithAnUnderscore() throws Exception {
    Cli cli = Cli.of(work.resolve("home"), work);
    try (var minio = new MinioServer(work)) {
      String script =
          """
          echo '127.0.0.1 old_minio localhost' "$HOSTNAME" > hosts
          echo '{"Version": "2012-10-17", "Statement": [{"Effect": "Allow",
            "Action": ["s3:GetObject", "s3:ListBucket"], "Resource": ["arn:aws:s3:::*"]}]}' > policy
          mc admin policy create old reading policy
          mc admin user add old reader only-for-reading
          mc admin policy attach old reading --user reader
          mc mb --with-lock old/vault
          mc pipe old/vault/a < policy
          mc cp --attr $'place=K\\u00f6ln' policy old/vault/a
          """;
      String credentials = "//" + MinioServer.USER + ":" + MinioServer.PASSWORD + "@";
      Map<String, String> variables =
          Map.of(
              "MC_HOST_old",
              minio.url().replace("//", credentials),
              "PATH",
              OutsideTools.conda() + ":" + System.getenv("PATH"));
      var _ =
          OutsideTools.run(
              OutsideTools.isolated(work, variables, List.of("bash", "-ec", script)),
              work.resolve("filled"));
      Map<String, String> reader =
          Map.of(
              "AWS_ACCESS_KEY_ID",
              "reader",
              "AWS_SECRET_ACCESS_KEY",
              "only-for-reading",
              "JAVA_TOOL_OPTIONS",
              "-Djdk.net.hosts.file=" + work.resolve("hosts"));

      String url = minio.url().replace("127.0.0.1", "old_minio");
      Cli.Result result = cli.run(reader, "import", "s3", url, "--skip-unreadable", "--json");

      assertThat(counts(result)).containsExactly(2, 0, 0);
      assertThat(result.out())
          .contains("vault: object locks", "vault: tags of objects")
          .doesNotContain("part sizes");
      assertThat(cli.run("stat", "vault/a").out()).contains("place=Köln");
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

  /// The variables for the endpoint of a node, with the key of an administrator.
  private static Map<String, String> keyOf(Server node, Cli cli) throws Exception {
    node.awaitOutput(" at http://");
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
