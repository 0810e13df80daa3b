package dev.millrace.node.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.ErrorCode;
import dev.millrace.client.Millrace;
import dev.millrace.client.access.Right;
import dev.millrace.client.operation.AccountOperations;
import dev.millrace.client.operation.RuleOperations;
import dev.millrace.client.operation.RuleOperations.OtherRule;
import dev.millrace.client.operation.RuleOperations.RuleChange;
import dev.millrace.client.operation.RuleOperations.RuleDetails;
import dev.millrace.client.operation.RuleOperations.RuleFilter;
import dev.millrace.client.operation.RuleOperations.RuleInput;
import dev.millrace.client.operation.RuleOperations.RuleList;
import dev.millrace.client.operation.RuleOperations.RuleOptions;
import dev.millrace.client.operation.RuleOperations.RuleStatus;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.Program;
import dev.millrace.node.fixture.Lab;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What a rule writes, what it leaves alone, and what it removes.
@Tag("slow")
final class RuleOutputsTest extends AbstractRulesTest {
  private static final Program SORT = new Program.Instruction("sort", List.of());

  @Test
  @Tag("needs:sandbox")
  void aFileThatIsSavedWhileTheJobRunsIsKept() {
    var whole = new Program.Cut(Program.Cut.Unit.WHOLE, 0, "");
    add(
        "slow",
        "in/",
        "out/",
        new Program.Executable("sleep 2; cat", whole, Optional.empty(), false, List.of()));
    put("in/x", "result");
    while (call(RuleOperations.GET_RULE, "slow").jobs().isEmpty() && files("out/").isEmpty()) {
      call(RuleOperations.ADVANCE_RULE, "slow");
    }

    put("out/x", "mine");
    settle("slow");

    assertThat(get("out/x")).isEqualTo("mine");
  }

  @Test
  void aNewPartDoesNotReplaceAPersonsFileInTheOutputFolder() {
    put("in/x", "1\n");
    add("parts", "in/", "out/", new Program.Instruction("split", List.of("-l", "1")));
    settle("parts");
    put("out/x/xab", "mine");

    put("in/x", "2\n3\n");
    assertThat(settle("parts").toString()).contains("out/x/xab", "may not replace");
    assertThat(get("out/x/xab")).isEqualTo("mine");

    delete("out/x/xab");
    call(RuleOperations.RETRY_RULE, "parts");
    settle("parts");
    assertThat(List.of(get("out/x/xaa"), get("out/x/xab"))).containsExactly("2\n", "3\n");
  }

  @Test
  void resultsAreInputsOnlyWhereTheyAreNamed() {
    put("in/bed.csv", TABLE);
    put("in/own/rejects.csv", TABLE);
    analyse("in/bed.csv", "in/analyses/bed.csv");
    analyse("in/bed.csv", "in/again/bed");
    addAnalysis("beds", "in/", "out/");
    add("all", "in/", "sorted/", SORT);
    add("named", "in/**/cleaned.csv", "named/", SORT);
    add("chain", "out/**.csv", "packed/", COMPRESS);

    RuleStatus beds = settle("beds").rule();
    assertThat(rows("out/cohort.csv")).containsExactly("bed bed.csv", "own/rejects rejects.csv");
    assertThat(beds.note().orElseThrow()).contains("skips analysis results");
    settle("all");
    assertThat(files("sorted/")).containsExactly("sorted/bed.csv", "sorted/own/rejects.csv");
    assertThat(settle("named").rule().done()).isEqualTo(2);
    assertThat(settle("chain").rule().note()).isEmpty();
    assertThat(files("packed/")).contains("packed/bed/cleaned.csv.zst", "packed/cohort.csv.zst");
  }

  @Test
  void ofTwoInputsWithOneOutputTheSecondFails() {
    put("one/a.log", "one");
    put("two/a.log", "two");
    add("zstd", "one/", "in/", COMPRESS);
    settle("zstd");
    call(RuleOperations.REMOVE_RULE, "zstd");
    add("gzip", "two/", "in/", new Program.Instruction("compress", List.of("--format", "gzip")));
    settle("gzip");
    add("unpack", "in/", "out/", DECOMPRESS);

    for (int round = 0; round < 2; round++) {
      RuleDetails rule = settle("unpack");
      assertThat(rule.rule().done()).isOne();
      assertThat(rule.failures())
          .singleElement()
          .asString()
          .contains("in/a.log.zst", "out/a.log belongs to in/a.log.gz");
      call(RuleOperations.RETRY_RULE, "unpack");
    }
    assertThat(versions("out/")).hasSize(1);
    assertThat(get("out/a.log")).isEqualTo("two");
  }

  @Test
  void aFileOfAPersonIsNeverReplaced() {
    List.of("in/a", "in/b", "out/a").forEach(key -> put(key, key + "\n"));
    add("sort", "in/", "out/", SORT);
    assertThat(settle("sort").failures())
        .singleElement()
        .asString()
        .contains("would replace out/a");
    put("out/b", "corrected");
    assertThat(settle("sort").rule().done()).isZero();
    put("in/b", "changed\n");
    assertThat(settle("sort").rule().failed()).isEqualTo(2);
    assertThat(get("out/a") + get("out/b")).isEqualTo("out/a\ncorrected");

    delete("out/a");
    assertThat(settle("sort").rule().done()).isOne();
    assertThat(get("out/a")).isEqualTo("in/a\n");
  }

  @Test
  void anAnalysisSparesNotesAndAnotherReport() {
    List.of("in/a.csv", "in/b.csv").forEach(key -> put(key, TABLE));
    List.of("out/a/notes.txt", "out/b/report.json", "out/report.json")
        .forEach(key -> put(key, "mine"));
    addAnalysis("beds", "in/", "out/");

    RuleDetails rule = settle("beds");
    assertThat(rule.rule().done()).isOne();
    assertThat(rule.failures()).singleElement().asString().contains("out/b/report.json");
    assertThat(rule.rule().problem().orElseThrow()).contains("another file named report.json");
    assertThat(get("out/b/report.json") + get("out/report.json")).isEqualTo("minemine");
  }

  @Test
  void ofTwoRulesWithOneOutputTheSecondFails() {
    add("first", "in/*.log", "out/", SORT);
    add("second", "in/a*", "out/", new Program.Instruction("count", List.of()));
    put("in/a.log", "text\n");
    call(RuleOperations.ADVANCE_RULE, "first");

    assertThat(settle("second").failures()).singleElement().asString().contains("the rule first");
    assertThat(settle("first").rule().done()).isOne();
    call(RuleOperations.RETRY_RULE, "second");
    assertThat(settle("second").rule().failed()).isOne();
    assertThat(versions("out/")).hasSize(1);
  }

  @Test
  void orphansAreNamedAndPruned() {
    List.of("in/a", "in/b", "in/c", "in/sub/d", "out/mine").forEach(key -> put(key, key));
    add("pack", "in/", "out/", COMPRESS);
    settle("pack");
    lab.node().files().copy(Lab.ref(bucket + "/out/a.zst"), bucket, new ObjectKey("out/copy.zst"));
    List.of("in/a", "in/sub/d").forEach(this::delete);
    settle("pack");

    assertThat(call(RuleOperations.LIST_ORPHANS, "pack").outputs())
        .containsExactly("a.zst", "sub/d.zst");
    assertThat(call(RuleOperations.PRUNE_RULE, "pack").outputs()).hasSize(2);
    edit(definition("pack", "in/", "out/", Optional.of(COMPRESS), new RuleOptions(false, 0, true)));
    delete("in/b");
    assertThat(settle("pack").rule().done()).isOne();
    assertThat(files("out/")).containsExactly("out/c.zst", "out/copy.zst", "out/mine");
  }

  @Test
  void theResultOfADeletedRecordingIsAnOrphan() {
    List.of("in/a.csv", "in/b.csv").forEach(key -> put(key, TABLE));
    addAnalysis("beds", "in/", "out/");
    settle("beds");
    put("out/a/notes.txt", "mine");
    delete("in/a.csv");
    settle("beds");

    assertThat(rows("out/cohort.csv")).containsExactly("b b.csv");
    assertThat(call(RuleOperations.PRUNE_RULE, "beds").outputs()).containsExactly("a");
    assertThat(files("out/a/")).containsExactly("out/a/notes.txt");
  }

  @Test
  void eachVersionGetsAnOutputAlsoDuringAPause() {
    var options = new RuleOptions(true, 0, false);
    put("in/export.csv", TABLE);
    add(definition("sort", "in/", "sorted/", Optional.of(SORT), options));
    add(definition("beds", "in/", "out/", Optional.empty(), options));
    settle("beds");
    call(RuleOperations.PAUSE_RULE, "beds");
    List.of("80", "90").forEach(rate -> put("in/export.csv", TABLE.replace("72", rate)));
    call(RuleOperations.RESUME_RULE, "beds");

    assertThat(settle("sort").rule().done()).isEqualTo(3);
    assertThat(files("sorted/"))
        .allMatch(key -> key.matches("sorted/export\\.\\d{4}-.*Z-\\w{4}\\.csv"));
    assertThat(
            files("sorted/").stream()
                .map(key -> get(key).replaceFirst("(?s).*08:01:00,(\\d+).*", "$1")))
        .containsExactly("72", "80", "90");
    delete("in/export.csv");
    assertThat(settle("beds").rule().done()).isEqualTo(3);
    assertThat(rows("out/cohort.csv")).hasSize(3).doesNotHaveDuplicates();
    List<String> written = versions("out/");
    call(RuleOperations.RETRY_RULE, "beds");
    settle("beds");
    assertThat(versions("out/")).isEqualTo(written);
  }

  @Test
  void aGrowingFileWaitsForItsQuietTime() {
    add(definition("sort", "in/", "out/", Optional.of(SORT), new RuleOptions(true, 3600, false)));
    List.of("1\n", "1\n2\n").forEach(text -> put("in/log", text));
    assertThat(call(RuleOperations.ADVANCE_RULE, "sort").quietUntilMillis()).isPresent();
    assertThat(call(RuleOperations.GET_RULE, "sort").incomplete())
        .extracting(RuleInput::reason)
        .containsExactly("it may still be growing");
    assertThat(versions("out/")).isEmpty();

    edit(definition("sort", "in/", "out/", SORT));
    assertThat(settle("sort").rule().done()).isOne();
    assertThat(versions("out/")).containsExactly("out/log");
  }

  @Test
  void anEditKeepsWhatIsUpToDateAndIsCheckedLikeANewRule() {
    List.of("in/a.log", "in/b.txt").forEach(key -> put(key, "b\na\n"));
    add("rule", "in/*.log", "out/", SORT);
    settle("rule");
    edit(definition("rule", "in/", "out/", SORT));
    assertThat(settle("rule").rule().done()).isEqualTo(2);
    assertThat(versions("out/")).containsExactly("out/a.log", "out/b.txt");

    edit(definition("rule", "in/*.txt", "out/", new Program.Instruction("grep", List.of("b"))));
    assertThat(settle("rule").rule().done()).isOne();
    assertThat(get("out/a.log") + get("out/b.txt")).isEqualTo("a\nb\nb\n");
    assertThatThrownBy(() -> edit(definition("rule", "in/", "in/out/", SORT)))
        .hasMessageContaining("cycle");
    put("other/c", "c\n");
    edit(definition("rule", "other/", "out/", SORT));
    assertThat(settle("rule").rule().done()).isOne();
    assertThat(call(RuleOperations.LIST_ORPHANS, "rule").outputs()).isEmpty();
  }

  @Test
  void readersSeeARuleAndAnAdministratorPassesItOn() {
    Millrace owner = user("olga", "", Right.READ, Right.WRITE);
    Millrace reader = user("rita", "in/bed/", Right.READ);
    user("nina", "", Right.READ, Right.WRITE);
    owner.call(RuleOperations.ADD_RULE, definition("pack", "in/", "out/", COMPRESS));
    var toNina = new RuleChange("pack", Optional.empty(), Optional.of("nina"));

    RuleList seen =
        reader.call(RuleOperations.LIST_RULES, new RuleFilter(Optional.of(bucket + "/in/bed/")));
    assertThat(seen.rules()).isEmpty();
    assertThat(seen.others()).extracting(OtherRule::owner).containsExactly("olga");
    assertThat(
            reader
                .call(RuleOperations.LIST_RULES, new RuleFilter(Optional.of(bucket + "/in/")))
                .others())
        .isEmpty();
    Lab.assertFails(ErrorCode.NO_SUCH_RECORD, () -> reader.call(RuleOperations.EDIT_RULE, toNina));
    Lab.assertFails(ErrorCode.ACCESS_DENIED, () -> owner.call(RuleOperations.EDIT_RULE, toNina));

    put("in/a", "first");
    settle("pack");
    lab.node().call(AccountOperations.REMOVE_USER, new AccountOperations.Named("olga"));
    put("in/a", "second");
    assertThat(settle("pack").rule().problem().orElseThrow()).contains("rules edit pack --owner");
    assertThatThrownBy(() ->
            lab.node()
                .call(
                    RuleOperations.EDIT_RULE,
                    new RuleChange("pack", Optional.empty(), Optional.of("rita"))))
        .hasMessageContaining("rita doesn't have permission");
    lab.node().call(RuleOperations.EDIT_RULE, toNina);
    assertThat(settle("pack").rule().done()).isOne();
    assertThat(versions("out/")).hasSize(2);
    assertThat(lab.as("nina").jobs().list()).hasSize(1);
  }

  private Millrace user(String name, String prefix, Right... rights) {
    Millrace user = lab.user(name);
    lab.node()
        .call(
            AccountOperations.GRANT,
            new AccountOperations.Rights(name, bucket, prefix, Set.of(rights)));
    return user;
  }
}
