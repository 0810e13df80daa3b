package dev.millrace.node.rules;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Bytes;
import dev.millrace.client.Jobs.JobRequest;
import dev.millrace.client.Millrace;
import dev.millrace.client.access.Right;
import dev.millrace.client.operation.AccountOperations;
import dev.millrace.client.operation.RuleOperations;
import dev.millrace.client.operation.RuleOperations.RuleChange;
import dev.millrace.client.operation.RuleOperations.RuleDetails;
import dev.millrace.model.BucketName;
import dev.millrace.model.BucketSettings;
import dev.millrace.model.JobOptions;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.Overwrite;
import dev.millrace.model.Program;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.RecordChange;
import dev.millrace.model.catalog.StoredRecord;
import dev.millrace.node.backup.BackupShell;
import dev.millrace.node.fixture.Lab;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A rule replaces and deletes its own results, and never those of another person or program.
@Tag("slow")
final class RuleOwnershipTest extends AbstractRulesTest {
  /// Writes the parts `xaa` and `xab` for an input of two lines.
  private static final Program TWO_PARTS = new Program.Instruction("split", List.of("-l", "1"));

  /// Writes only `xaa` for the same input.
  private static final Program ONE_PART = new Program.Instruction("split", List.of("-l", "2"));

  @ParameterizedTest
  @CsvSource({"true, true, false", "false, true, false", "true, true, true", "false, false, false"})
  void aNewRuleKeepsTheResultsOfAnotherPersonOrProgram(
      boolean versioned, boolean colleague, boolean sameProgram) {
    useBucket(versioned);
    put("in/x", "1\n2\n");
    runEach(colleague ? user("bob") : lab.node(), TWO_PARTS, JobOptions.USUAL);
    put("in/x", "3\n4\n");
    put("in/y", "5\n");

    add("qc", "in/", "out/", sameProgram ? TWO_PARTS : ONE_PART);

    RuleDetails rule = settle("qc");
    assertThat(rule.rule().done()).isOne();
    assertThat(rule.failures()).singleElement().asString().contains("would replace out/x/xaa");
    assertThat(get("out/x/xaa") + get("out/x/xab")).isEqualTo("1\n2\n");

    delete("in/x");
    settle("qc");
    assertThat(call(RuleOperations.PRUNE_RULE, "qc").outputs()).isEmpty();
    assertThat(files("out/x/")).hasSize(2);
  }

  @Test
  void aNewRuleContinuesItsOwnersRunOfTheSameProgram() {
    put("in/x", "1\n2\n");
    runEach(lab.node(), TWO_PARTS, JobOptions.USUAL);
    put("in/x", "3\n");

    add("parts", "in/", "out/", TWO_PARTS);

    assertThat(settle("parts").rule().done()).isOne();
    assertThat(files("out/")).containsExactly("out/x/xaa");
    assertThat(get("out/x/xaa")).isEqualTo("3\n");
  }

  @Test
  void theResultsOfARemovedRuleAreNotLeftToItsNeighbour() {
    add("align", "in/x*", "out/", TWO_PARTS);
    add("qc", "in/*y", "out/", ONE_PART);
    put("in/xy", "1\n2\n");
    settle("align");
    call(RuleOperations.REMOVE_RULE, "align");

    assertThat(settle("qc").rule().failed()).isOne();
    assertThat(files("out/")).containsExactly("out/xy/xaa", "out/xy/xab");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRuleUpdatesItsResultForAReturningInputAfterEdits(boolean versioned) {
    useBucket(versioned);
    put("in/x", "1\n2\n");
    add("parts", "in/", "out/", TWO_PARTS);
    settle("parts");
    delete("in/x");
    settle("parts");
    user("nina");
    var edited = definition("parts", "in/", "out/", ONE_PART);
    lab.node()
        .call(
            RuleOperations.EDIT_RULE,
            new RuleChange("parts", Optional.of(edited), Optional.of("nina-" + bucket)));

    put("in/x", "3\n4\n");

    assertThat(settle("parts").rule().done()).isOne();
    assertThat(files("out/")).containsExactly("out/x/xaa");
    assertThat(get("out/x/xaa")).isEqualTo("3\n4\n");
  }

  @Test
  void aRuleUpdatesTheResultsThatItStoredUnderRelease07() {
    add("parts", "in/", "out/", ONE_PART);
    call(RuleOperations.PAUSE_RULE, "parts");
    put("in/x", "1\n2\n");
    // Release 0.7 submitted a rule's jobs like this, here with the program from before an edit.
    runEach(lab.node(), TWO_PARTS, JobOptions.USUAL.with(Overwrite.of(Overwrite.Mode.GENERATED)));

    call(RuleOperations.RESUME_RULE, "parts");

    assertThat(settle("parts").rule().done()).isOne();
    assertThat(files("out/")).containsExactly("out/x/xaa");
  }

  @Test
  void anAnalysisRuleKeepsAColleaguesResultAndCohortTable() {
    put("in/a.csv", TABLE);
    var theirs =
        definition("theirs", "in/", "out/", Optional.empty(), RuleOperations.RuleOptions.USUAL);
    user("carla").call(RuleOperations.ADD_RULE, theirs);
    settle("theirs");
    call(RuleOperations.REMOVE_RULE, "theirs");
    List<String> written = versions("out/");

    addAnalysis("same", "in/", "out/");

    put("in/a.csv", TABLE.replace("72", "99"));

    RuleDetails rule = settle("same");
    assertThat(rule.failures()).singleElement().asString().contains("would replace out/a/");
    assertThat(rule.rule().problem().orElseThrow()).contains("another file named cohort.csv");
    assertThat(versions("out/")).isEqualTo(written);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anAnalysisRuleKeepsATableThatSomeoneSavedLater(boolean versioned) {
    useBucket(versioned);
    put("in/a.csv", TABLE);
    addAnalysis("beds", "in/", "out/");
    settle("beds");
    String edited = get("out/cohort.csv").replace("a.csv", "checked by Carla");
    Lab.put(user("carla"), bucket + "/out/cohort.csv", edited);

    put("in/b.csv", TABLE);

    assertThat(settle("beds").rule().problem().orElseThrow()).contains("another file named");
    assertThat(get("out/cohort.csv")).isEqualTo(edited);

    delete("out/cohort.csv");
    var _ = call(RuleOperations.RETRY_RULE, "beds");
    assertThat(settle("beds").rule().problem()).isEmpty();
    delete("in/a.csv");
    assertThat(settle("beds").rule().problem()).isEmpty();
    assertThat(rows("out/cohort.csv")).containsExactly("b b.csv");
  }

  @Test
  void anAnalysisRuleUpdatesTheTableThatItWroteUnderRelease07() {
    put("in/a.csv", TABLE);
    addAnalysis("beds", "in/", "out/");
    settle("beds");
    // Release 0.7 stored neither the table's mark nor the last field of the rule's record.
    put("out/cohort.csv", get("out/cohort.csv"));
    StoredRecord written =
        records().stream().filter(it -> it.kind().equals("rule-cohort")).findAny().orElseThrow();
    String old = new String(written.value().toArray(), UTF_8).replaceFirst(",\"unmarked[^}]*", "");
    lab.node()
        .catalog()
        .execute(
            new CatalogCommand.ChangeRecords(
                List.of(
                    RecordChange.put(
                        written.kind(), written.key(), Bytes.copyOf(old.getBytes(UTF_8))))));

    put("in/a.csv", TABLE.replace("72", "99"));

    assertThat(settle("beds").rule().problem()).isEmpty();
  }

  @Test
  void anAnalysisRuleThatIsAddedAgainContinuesItsTable() {
    put("in/a.csv", TABLE);
    addAnalysis("first", "in/", "out/");
    settle("first");
    call(RuleOperations.REMOVE_RULE, "first");
    put("in/b.csv", TABLE);

    addAnalysis("second", "in/", "out/");

    assertThat(settle("second").rule().problem()).isEmpty();
    assertThat(rows("out/cohort.csv")).containsExactly("a a.csv", "b b.csv");
  }

  @Test
  void aSummaryRuleKeepsAColleaguesSummary() {
    put("in/a.csv", TABLE);
    var query = List.of("--query", "select count(*) n from '{}'", "--summary");
    var rule = definition("sum", "in/", "out/", new Program.Instruction(Program.SQL, query));
    user("dora").call(RuleOperations.ADD_RULE, rule);
    settle("sum");
    call(RuleOperations.REMOVE_RULE, "sum");
    put("in/b.csv", TABLE);

    add(rule);

    assertThat(settle("sum").rule().problem().orElseThrow()).contains("another file of this name");
    assertThat(versions("out/")).hasSize(1);
  }

  @Test
  void aRestoredStoreKnowsWhoseResultsItHas(@TempDir Path folder) {
    var shell = new BackupShell(folder);
    try (var first = new Lab(folder.resolve("home"))) {
      Lab.put(first.node(), "lab/in/x", "1\n2\n");
    }
    shell.ok("run --each split -l 1 mr://lab/in/ -o mr://lab/theirs/");
    shell.ok("rules add own mr://lab/in/ -o mr://lab/own/ split -l 1");
    shell.ok("rules wait own");
    shell.ok("rm lab/in/x");
    shell.ok("rules wait own");
    shell.init("usb");
    shell.snapshot();
    shell.ok("backup restore usb KEY --home new");
    shell.set("MILLRACE_HOME", folder.resolve("new").toString());
    shell.ok("backup resume");

    shell.ok("cp lab/own/x/xaa lab/in/x");
    shell.ok("rules edit own mr://lab/in/ -o mr://lab/own/ -- split -l 2");
    shell.ok("rules add qc mr://lab/in/ -o mr://lab/theirs/ split -l 2");

    shell.ok("rules wait own");
    shell.fails("rules wait qc");
    assertThat(shell.ok("ls -r lab/")).contains("theirs/x/xab").doesNotContain("own/x/xab");
  }

  private void useBucket(boolean versioned) {
    if (!versioned) {
      bucket = new BucketName(bucket + "-plain");
      lab.node().files().objects().createBucket(bucket, BucketSettings.UNVERSIONED);
    }
  }

  private Millrace user(String name) {
    String account = name + "-" + bucket;
    Millrace user = lab.user(account);
    lab.node()
        .call(
            AccountOperations.GRANT,
            new AccountOperations.Rights(account, bucket, "", Set.of(Right.READ, Right.WRITE)));
    return user;
  }

  private void runEach(Millrace who, Program program, JobOptions options) {
    Lab.run(
        who,
        new JobRequest(
            program.with(program.settings().withEach(true)),
            List.of(Lab.ref(bucket + "/in/x")),
            List.of("x"),
            Optional.of(bucket),
            Optional.of(new ObjectKey("out/")),
            options,
            JobRequest.Reuse.ALLOWED,
            List.of()));
  }
}
