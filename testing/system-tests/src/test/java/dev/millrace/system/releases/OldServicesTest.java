package dev.millrace.system.releases;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.program.Instructions;
import dev.millrace.system.process.Cli;
import dev.millrace.system.process.UpNode;
import dev.millrace.testkit.Await;
import dev.millrace.testkit.FakeWebhook;
import dev.millrace.testkit.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.ObjectMapper;

/// Stored data opens: a running node goes on with the rules, events, import, links, limited keys
/// and environment of an [OldHome].
@Tag("full")
@Tag("needs:curl")
final class OldServicesTest {
  private static final String HOMES = "dev.millrace.system.releases.OldHome#withRules";

  /// The rule `sums` prunes, and the rule `versions` has an output for each version.
  private static final String CHANGE_INPUTS =
      """
      set -e
      "$MILLRACE" rm study/in/deleted.csv
      printf 'n\\n5\\n6\\n' | "$MILLRACE" put - study/in/new.csv
      printf 'n\\n7\\n8\\n' | "$MILLRACE" put - study/in/new.csv
      for rule in sums versions; do
        "$MILLRACE" rules resume $rule
        "$MILLRACE" rules wait $rule
      done
      """;

  @TempDir Path work;

  @ParameterizedTest
  @MethodSource(HOMES)
  void aRunningNodeGoesOnWhereTheEarlierBuildStopped(OldHome old) throws Exception {
    Cli cli = Cli.of(old.unpack(work), work);
    int s3Port = FreePorts.next();
    Files.writeString(cli.home().resolve("millrace.toml"), "[s3]\nport = " + s3Port + "\n");
    try (var webhook = new FakeWebhook();
        UpNode node = old.start(cli, webhook)) {
      var curl = new Curl(cli, old, node.firstRunLink().getPort(), s3Port);
      useLimitedKeys(curl, old);
      useUploadLink(curl, old);
      repeatImport(curl, old);
      succeed(cli, "\"$MILLRACE\" sync mr://ward/ copy");
      assertThat(work.resolve("copy/empty")).isEmptyDirectory();

      curl.signed(200, "/ward/in/new -X PUT --data-binary $'f\\ne\\n'");
      resumeRule(curl);
      List<String> sent =
          Await.until(
              "the events", () -> webhook.values("Key"), keys -> keys.contains("ward/in/new"));
      assertThat(sent.stream().distinct()).containsExactly("ward/in/waiting", "ward/in/new");
      // The target has MinIO's ARN, which selects MinIO's form unless release 0.3.0 added it.
      String prefix = OldHome.withMoves().contains(old) ? "s3:" : "";
      assertThat(webhook.values("eventName")).containsOnly(prefix + "ObjectCreated:Put");
    }
  }

  @ParameterizedTest
  @MethodSource("dev.millrace.system.releases.OldHome#withMoves")
  @Tag("needs:sandbox")
  void aMovedLinkAnEnvironmentAndRulesWithOptionsWork(OldHome old) throws Exception {
    Cli cli = Cli.of(old.unpack(work), work);
    int s3Port = FreePorts.next();
    Files.writeString(cli.home().resolve("millrace.toml"), "[s3]\nport = " + s3Port + "\n");
    try (var webhook = new FakeWebhook();
        UpNode node = old.start(cli, webhook)) {
      var curl = new Curl(cli, old, node.firstRunLink().getPort(), s3Port);
      assertThat(curl.api(200, old.fact("movedLink"))).isEqualTo("second");
      String run = "\"$MILLRACE\" run --environment study/tools --exec 'twice 3' mr://study/doses";
      assertThat(succeed(cli, run)).isEqualTo("33\n");

      succeed(cli, CHANGE_INPUTS);
      assertThat(keys(cli, "study/sums/")).containsExactly("sums/kept.csv", "sums/new.csv");
      boolean sameEngine =
          OldHome.withRunners().contains(old) && Instructions.load().find("sql").semantics() == 6;
      assertThat(keys(cli, "--versions study/sums/kept.csv"))
          .as("computed again only by a new version of the query program")
          .hasSize(sameEngine ? 1 : 2);
      assertThat(succeed(cli, "\"$MILLRACE\" cat study/sums/new.csv")).isEqualTo("n\n15\n");
      assertThat(keys(cli, "--versions study/versions/"))
          .as("one for each version of an input")
          .hasSize(4)
          .doesNotHaveDuplicates();
    }
  }

  @ParameterizedTest
  @MethodSource("dev.millrace.system.releases.OldHome#withSandboxPolicy")
  @Tag("needs:sandbox")
  void aRuleKeepsItsOutputExtension(OldHome old) throws Exception {
    Cli cli = Cli.of(old.unpack(work), work);

    succeed(cli, "echo c,4 | \"$MILLRACE\" put - study/pairs/new.csv");
    succeed(cli, "\"$MILLRACE\" rules resume tabs && \"$MILLRACE\" rules wait tabs");

    assertThat(keys(cli, "study/tabs/")).containsExactly("tabs/doses.tsv", "tabs/new.tsv");
    assertThat(succeed(cli, "\"$MILLRACE\" cat study/tabs/new.tsv")).isEqualTo("c\t4\n");
  }

  private static List<String> keys(Cli cli, String words) throws Exception {
    String listing = succeed(cli, "\"$MILLRACE\" ls --json -r " + words);
    return new ObjectMapper().readTree(listing).findValuesAsString("key");
  }

  /// The volumes still have the chunk of the erased file.
  @ParameterizedTest
  @MethodSource(HOMES)
  void aRebuiltCatalogLacksTheErasedFile(OldHome old) throws Exception {
    Cli cli = Cli.of(old.unpack(work), work);
    succeed(cli, "\"$MILLRACE\" catalog rebuild --force");
    assertThat(succeed(cli, "\"$MILLRACE\" ls -r --versions ward"))
        .contains("same bytes")
        .doesNotContain("patient");
  }

  /// One key has a limit, and the account of the other has a policy from MinIO.
  private static void useLimitedKeys(Curl curl, OldHome old) throws Exception {
    for (String id : List.of("limited", "App_1")) {
      String key = id + ":" + old.fact("password");
      assertThat(curl.signedBy(key, 200, "/ward/in/done")).isEqualTo("b\na\n");
      curl.signedBy(key, 403, "/ward/inbox/first");
      curl.signedBy(key, 403, "/ward/in/done -X DELETE");
    }
  }

  /// The link takes two files, and has taken one.
  private static void useUploadLink(Curl curl, OldHome old) throws Exception {
    curl.api(201, old.fact("uploadLink") + "/second -X PUT -d later");
    curl.api(410, old.fact("uploadLink") + "/third -X PUT -d later");
    assertThat(curl.signed(200, "/ward/inbox/second")).isEqualTo("later");
  }

  private static void repeatImport(Curl curl, OldHome old) throws Exception {
    String[] key = old.fact("key").split(":", 2);
    String command =
        "AWS_ACCESS_KEY_ID=%s AWS_SECRET_ACCESS_KEY=%s \"$MILLRACE\" import s3 http://127.0.0.1:%d/plain/public/ --to imported"
            .formatted(key[0], key[1], curl.s3Port());
    assertThat(succeed(curl.cli(), command)).contains("verified 0 versions", "1 imported earlier");
  }

  private static void resumeRule(Curl curl) throws Exception {
    assertThat(curl.asHome(200, "/api/v1/rules/sorting"))
        .contains("\"state\":\"paused\"", "\"done\":1");
    succeed(curl.cli(), "\"$MILLRACE\" rules resume sorting && \"$MILLRACE\" rules wait sorting");
    assertThat(curl.signed(200, "/ward/out/waiting")).isEqualTo("c\nd\n");
    assertThat(curl.signed(200, "/ward/out/new")).isEqualTo("e\nf\n");
    assertThat(curl.signed(200, "'/ward?prefix=out%2Fdone&versions='")).containsOnlyOnce("<Key>");
  }

  private static String succeed(Cli cli, String script) throws Exception {
    Cli.Result result = cli.shell(script);
    assertThat(result.status()).as("%s: %s", script, result).isZero();
    return result.out();
  }
}
