package dev.millrace.system.s3;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.cluster.Server;
import dev.millrace.system.process.Cli;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// The keys of a real MinIO, at a node of a cluster that was started with MinIO's variables.
@Tag("release")
@Tag("needs:micromamba")
@Tag("needs:python3")
@Tag("fetch:s3-tools")
final class MinioKeysTest {
  private static final String UP =
      "up --cluster --port 0 --set s3.port=0 --set cluster.control-port=0 --set cluster.data-port=0 --set cluster.raft-port=0";

  /// In these listings MinIO passes over a `Deny`, and Millrace obeys it.
  private static final String STRICTER =
      """
      only MinIO: OFROOTBOUND sees photos
      only MinIO: no-history list_object_versions Bucket=app-logs
      only MinIO: no-history list_object_versions Bucket=photos
      only MinIO: no-photos sees photos
      only MinIO: no-reading list_object_versions Bucket=app-logs
      only MinIO: no-reading list_object_versions Bucket=photos
      """;

  @TempDir Path work;

  @Test
  void eachImportedKeyMayDoWhatItMayAtMinio() throws Exception {
    Cli cli = Cli.of(work.resolve("home"), work);
    Cli withRoot =
        cli.wrappedBy(
            "env",
            "MINIO_ROOT_USER=" + MinioServer.USER,
            "MINIO_ROOT_PASSWORD=" + MinioServer.PASSWORD,
            "MILLRACE_DEFAULT_BUCKETS=new-default");
    try (var minio = new MinioServer(work);
        var node = new Server("minio-keys", withRoot, List.of(UP.split(" ", -1)))) {
      script("minio_keys.py", "export", minio.url());
      node.awaitOutput("S3 is at");
      assertThat(cli.run("ls").out()).contains("new-default");
      Cli.Result imported = cli.run("import", "minio-users", "old-iam-info.zip");
      assertThat(imported.out())
          .as(imported.err())
          .contains("25 users, 2 groups and 5 service accounts; 0 failed");

      JsonNode status = new ObjectMapper().readTree(cli.run("status", "--json").out());
      assertThat(
              script(
                  "minio_keys.py", "compare", minio.url(), status.at("/processes/0/s3").asString()))
          .isEqualTo(STRICTER + "both: 740\n");
    }
  }

  @Test
  void generatedPoliciesDecideAsAtMinioAfterTheMove() throws Exception {
    String seed = System.getProperty("millrace.seed", "1");
    Cli cli =
        Cli.of(work.resolve("home"), work)
            .wrappedBy(
                "env",
                "MINIO_ROOT_USER=" + MinioServer.USER,
                "MINIO_ROOT_PASSWORD=" + MinioServer.PASSWORD,
                "AWS_ACCESS_KEY_ID=" + MinioServer.USER,
                "AWS_SECRET_ACCESS_KEY=" + MinioServer.PASSWORD);
    try (var minio = new MinioServer(work);
        var node = new Server("minio-rights", cli, List.of("up", "--port", "0"))) {
      script("minio_rights.py", "fill", seed, minio.url());
      node.awaitOutput("S3 is at");
      Cli.Result buckets = cli.run("import", "s3", minio.url());
      assertThat(buckets.out())
          .as(buckets.err())
          .contains("imported and verified", "it names users, so it has no effect");
      assertThat(cli.run("import", "minio-users", "old-iam-info.zip").out()).contains("; 0 failed");

      JsonNode status = new ObjectMapper().readTree(cli.run("status", "--json").out());
      assertThat(
              script(
                  "minio_rights.py",
                  "compare",
                  seed,
                  minio.url(),
                  status.at("/processes/0/s3").asString()))
          .as("seed %s, after: %s", seed, buckets.out())
          .matches("\\d{4} decisions, \\d{3} allowed\n");
    }
  }

  private String script(String name, String... words) throws Exception {
    List<String> command =
        new ArrayList<>(List.of("/usr/bin/python3", "-B", OutsideTools.STORIES + "/" + name));
    command.addAll(List.of(words));
    var variables =
        Map.of(
            "AWS_ACCESS_KEY_ID",
            MinioServer.USER,
            "AWS_SECRET_ACCESS_KEY",
            MinioServer.PASSWORD,
            "PATH",
            OutsideTools.conda() + ":" + System.getenv("PATH"));
    return OutsideTools.run(OutsideTools.isolated(work, variables, command), work.resolve("said"));
  }
}
