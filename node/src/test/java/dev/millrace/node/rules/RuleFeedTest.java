package dev.millrace.node.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.client.api.JobJson;
import dev.millrace.client.operation.RuleOperations;
import dev.millrace.client.operation.RuleOperations.RuleDefinition;
import dev.millrace.client.operation.RuleOperations.RuleName;
import dev.millrace.client.operation.RuleOperations.RuleState;
import dev.millrace.client.operation.RuleOperations.RuleStatus;
import dev.millrace.cluster.alert.AlertNotifier;
import dev.millrace.cluster.alert.Webhook;
import dev.millrace.cluster.alert.WebhookFormat;
import dev.millrace.model.JobOptions;
import dev.millrace.model.KeyScope;
import dev.millrace.model.Program;
import dev.millrace.node.fixture.Lab;
import dev.millrace.records.UncheckedVersionLookup;
import dev.millrace.records.feed.Feed;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// What rules learn from the feeds of their buckets.
final class RuleFeedTest extends AbstractFeedTest {
  @Test
  void filesArriveThroughS3AndByAMove() {
    add("compress");
    arriveInEveryWay();

    assertThat(settle().done()).isEqualTo(6);
    assertThat(outputs())
        .containsExactly("a.zst", "copy.zst", "form.zst", "moved.zst", "parts.zst", "put.zst");
  }

  @Test
  void theAlertOfAFailingFileReachesTheWebhook() {
    add("decompress");
    var alertNotifier =
        new AlertNotifier(
            lab.node().catalog(),
            new Webhook(URI.create(receiver.url()), WebhookFormat.SLACK, _ -> Optional.empty()),
            alerts());
    IntStream.range(0, AlertNotifier.STEPS_BEFORE_NOTICE).forEach(_ -> alertNotifier.step());
    delete(name + "/in/a");
    settle();
    IntStream.range(0, AlertNotifier.STEPS_BEFORE_NOTICE).forEach(_ -> alertNotifier.step());

    assertThat(receiver.values("state")).containsExactly("firing", "resolved");
    assertThat(receiver.values("text")).allMatch(text -> text.contains(name + "/in/a"));
  }

  @Test
  void afterAnOverflowExactlyTheChangedFilesAreComputed() {
    List.of("in/changed", "in/deleted").forEach(this::put);
    add("compress");
    put("in/new");
    Lab.put(lab.node(), name + "/in/changed", "other");
    delete(name + "/in/deleted");
    fillFeed();
    List.of("x", "y", "in/late").forEach(this::put);
    assertThat(new Feed(lab.node().catalog(), bucket).read(0, 10).entries())
        .extracting(it -> it.key().value())
        .containsExactly("x", "y", "in/late");

    assertThat(settle().done()).isEqualTo(4);
    assertThat(outputs())
        .containsExactly(
            "a.zst", "changed.zst", "changed.zst", "deleted.zst", "late.zst", "new.zst");
  }

  @Test
  void aDeletedOrDestroyedOutputIsComputedAgain() {
    List.of("in/a.tar", "in/sub/b").forEach(this::put);
    add("compress");
    delete(output("a.tar.zst"));
    lab.node().files().destroy(lab.node().files().stat(Lab.ref(output("sub/b.zst"))).ref());

    assertThat(lab.node().call(RuleOperations.GET_RULE, new RuleName(name)).rule().state())
        .isEqualTo(RuleState.WORKING);
    assertThat(settle().done()).isEqualTo(3);
    assertThat(outputs()).containsExactly("a.tar.zst", "a.tar.zst", "a.zst", "sub/b.zst");
  }

  @Test
  void anyDeletedFileOfAnAnalysisComesBack() {
    Lab.put(
        lab.node(),
        name + "/in/bed.csv",
        "time,HR\n2026-03-14T08:00:00,70\n2026-03-14T08:01:00,72\n");
    add(Optional.of("standard"), Optional.empty());
    String table =
        outputs().stream().filter(it -> it.matches("bed/.*csv")).findFirst().orElseThrow();

    for (String path : List.of("cohort.csv", table, "bed/report.json")) {
      delete(output(path));
      settle();
      assertThat(Lab.get(lab.node(), Lab.ref(output(path)))).isNotEmpty();
    }
  }

  private void add(String instruction) {
    add(
        Optional.empty(),
        Optional.of(
            JobJson.withoutFiles(
                new Program.Instruction(instruction, List.of()), JobOptions.USUAL)));
  }

  private void add(Optional<String> template, Optional<String> job) {
    lab.node()
        .call(
            RuleOperations.ADD_RULE,
            new RuleDefinition(
                name, bucket, "in/", List.of(), List.of(), Lab.LAB, name + "/", template, job));
    settle();
  }

  private RuleStatus settle() {
    return AbstractRulesTest.settle(lab.node(), name).rule();
  }

  private void delete(String path) {
    lab.node().files().delete(Lab.ref(path).bucket(), Lab.ref(path).key(), Optional.empty());
  }

  private String output(String path) {
    return "lab/" + name + "/" + path;
  }

  /// The path of each version.
  private List<String> outputs() {
    return new UncheckedVersionLookup(lab.node().catalog())
        .list(new KeyScope(Lab.LAB, name + "/"), true, Optional.empty())
        .filter(it -> !it.deleteMarker())
        .map(it -> it.key().value().substring(name.length() + 1))
        .toList();
  }
}
