package dev.millrace.system.s3;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Clock;
import dev.millrace.client.Millrace;
import dev.millrace.client.api.BearerToken;
import dev.millrace.client.operation.AccessKeyOperations;
import dev.millrace.client.operation.AccountOperations.OfUser;
import dev.millrace.client.remote.Gateway;
import dev.millrace.client.remote.RemoteMillrace;
import dev.millrace.home.GatewayList;
import dev.millrace.home.RunningNode;
import dev.millrace.system.cluster.Server;
import dev.millrace.system.process.Cli;
import dev.millrace.system.process.Digests;
import dev.millrace.testkit.Await;
import dev.millrace.testkit.FakeOpenIdProvider;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The tools that people have do their normal work against `local 3`, at all of its gateways.
/// `testing/s3-clients/story.sh` says what a story gets.
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("cluster")
final class S3ClientsTest {
  private static final Map<String, Integer> FILE_BYTES =
      Map.of(
          "large", (11 << 20) + 7,
          "empty", 0,
          "one byte", 1,
          "a+b=c&d", 4096,
          "100%20.txt", 4097,
          "größe/日本語.bin", 131_073,
          "größe/it's (1), #2?", 70_000,
          "deep/er/still/~file", 1 << 20,
          "deep.txt", 300);

  private static final Map<String, String> VARIABLES = new HashMap<>();
  @TempDir static Path work;
  private static @Nullable Server local;

  @BeforeAll
  static void start() throws Exception {
    Cli cli = Cli.of(work.resolve("home"), work);
    Server server = new Server("s3-clients", cli, List.of("local", "3", "--set", "s3.port=0"));
    local = server;
    writeTree();
    server.awaitOutput("\nready");
    Cli.Result key =
        cli.shell(
            "$MILLRACE users add anna >&2; $MILLRACE access --allow public --user anna >&2; $MILLRACE users key anna");
    assertThat(key.status()).as(key.err()).isZero();
    key.out().lines().map(line -> line.split("=", 2)).forEach(it -> VARIABLES.put(it[0], it[1]));

    Path first = cli.home().resolve("local/1");
    BearerToken token = BearerToken.read(RunningNode.tokenFile(first));
    List<URI> gateways =
        Await.until("gateways", () -> GatewayList.read(first), it -> it.size() == 3);
    for (int i = 0; i < gateways.size(); i++) {
      Gateway gateway = new Gateway(gateways.get(i), Optional.empty(), token, false);
      try (Millrace client = RemoteMillrace.ofCluster(() -> List.of(gateway))) {
        OfUser anna = new OfUser(Optional.of("anna"));
        VARIABLES.put(
            "ENDPOINT_" + (i + 1), client.call(AccessKeyOperations.LIST, anna).endpoint());
      }
    }
    assertThat(IntStream.of(1, 2, 3).mapToObj(number -> VARIABLES.get("ENDPOINT_" + number)))
        .doesNotHaveDuplicates();
  }

  private static void writeTree() throws IOException {
    for (Map.Entry<String, Integer> entry : FILE_BYTES.entrySet()) {
      Path file = tree().resolve(entry.getKey());
      byte[] content = new byte[entry.getValue()];
      new Random(entry.getValue()).nextBytes(content);
      Files.createDirectories(file.getParent());
      Files.write(file, content);
    }
  }

  @AfterAll
  static void stop() {
    if (local != null) {
      local.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"rclone", "restic", "s3cmd"})
  @Tag("needs:rclone")
  @Tag("needs:restic")
  @Tag("needs:s3cmd")
  void aToolGetsBackWhatItStored(String tool) throws Exception {
    assertRoundTrip(tool, Map.of());
  }

  @Test
  @Tag("full")
  @Tag("needs:s3fs")
  @Tag("needs:fuse")
  void s3fsShowsABucketAsAFolder() throws Exception {
    assertRoundTrip("s3fs", Map.of());
  }

  @Test
  @Tag("full")
  @Tag("needs:micromamba")
  @Tag("fetch:s3-tools")
  void theAwsCliGetsBackWhatItStored() throws Exception {
    assertRoundTrip("aws", Map.of("PATH", pathWith(OutsideTools.conda())));
  }

  @ParameterizedTest
  @ValueSource(strings = {"boto3", "mc"})
  @Tag("full")
  @Tag("needs:micromamba")
  @Tag("fetch:s3-tools")
  void aCurrentToolGetsBackWhatItStored(String tool) throws Exception {
    assertRoundTrip(tool, Map.of("PATH", pathWith(OutsideTools.conda())));
  }

  @Test
  @Tag("full")
  @Tag("needs:micromamba")
  @Tag("fetch:s3-tools")
  void temporaryKeysWorkAtAllGateways() throws Exception {
    String path = pathWith(OutsideTools.conda());
    try (var provider = new FakeOpenIdProvider(Clock.system())) {
      Cli.Result set =
          Cli.of(work.resolve("home"), work)
              .run("sign-in", "set", "oidc.users=everyone", "oidc.issuer=" + provider.issuer());
      assertThat(set.status()).as(set.err()).isZero();
      assertRoundTrip(
          "sts",
          Map.of("PATH", path, "WEB_TOKEN", provider.token(Map.of("preferred_username", "web"))));
    }
  }

  @Test
  @Tag("full")
  @Tag("fetch:java-sdk")
  void theSdkForJavaGetsBackWhatItStored() throws Exception {
    assertRoundTrip("java", withLibraries("java-sdk"));
  }

  @Test
  @Tag("full")
  @Tag("needs:npm")
  @Tag("fetch:js-sdk")
  void theSdkForJavaScriptGetsBackWhatItStored() throws Exception {
    assertRoundTrip(
        "javascript",
        Map.of("NODE_MODULES", OutsideTools.folder("js-sdk").resolve("node_modules").toString()));
  }

  @Test
  @Tag("full")
  @Tag("needs:micromamba")
  @Tag("fetch:spark")
  @Tag("fetch:s3-tools")
  void sparkJoinsTwoTablesOfParquet() throws Exception {
    Path folder = tell("spark", withLibraries("spark"));

    assertThat(Files.readAllLines(folder.resolve("answer.csv")))
        .isEqualTo(IntStream.range(0, 3).mapToObj(S3ClientsTest::rowOfRegion).toList());
  }

  private static String rowOfRegion(int region) {
    LongSummaryStatistics orders =
        LongStream.range(0, 600_000).filter(id -> id % 1000 % 3 == region).summaryStatistics();
    return region + "," + orders.getCount() + "," + orders.getSum();
  }

  private static Map<String, String> withLibraries(String tool) throws Exception {
    Path jdk = Path.of(System.getProperty("java.home"), "bin");
    return Map.of("PATH", pathWith(jdk), "CLASSPATH", OutsideTools.classPath(tool));
  }

  private static String pathWith(Path first) {
    return first + ":" + System.getenv("PATH");
  }

  private static void assertRoundTrip(String story, Map<String, String> more) throws Exception {
    assertThat(Digests.ofTree(tell(story, more).resolve("back")))
        .isEqualTo(Digests.ofTree(tree()))
        .hasSameSizeAs(FILE_BYTES);
  }

  /// Runs a story, and returns its folder. Its output stays in `target`.
  private static Path tell(String story, Map<String, String> more) throws Exception {
    Path folder = Files.createDirectory(work.resolve(story));
    List<String> command = List.of(OutsideTools.STORIES.resolve(story + ".sh").toString());
    ProcessBuilder builder = OutsideTools.isolated(folder, VARIABLES, command);
    builder.environment().putAll(more);
    builder.environment().put("TREE", tree().toString());
    var _ = OutsideTools.run(builder, Path.of("target", "story-" + story + ".log"));
    return folder;
  }

  private static Path tree() {
    return work.resolve("tree");
  }
}
