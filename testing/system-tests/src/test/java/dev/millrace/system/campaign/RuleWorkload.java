package dev.millrace.system.campaign;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.client.operation.RuleOperations;
import dev.millrace.model.BucketName;
import dev.millrace.testkit.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;

/// Files arrive in the folder of a rule that copies them.
final class RuleWorkload implements Workload {
  private static final String IN = "rule/in/";
  private static final String OUT = "rule/out/";
  private static final String ARRIVED = "done: arrival for the rule";
  private static final RuleOperations.RuleName RULE = new RuleOperations.RuleName("copy");

  private final Testbed testbed;
  private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
  private int sent;

  RuleWorkload(Testbed testbed) {
    this.testbed = testbed;
  }

  @Override
  public void prepare(Clients clients) throws Exception {
    testbed.createVersionedBucket("rule");
    testbed
        .cluster()
        .ok("rules", "add", RULE.name(), "mr://" + IN, "-o", "mr://" + OUT, "grep", "line");
    clients.repeat("arrival", 4000, this::arrive);
  }

  private void arrive(SplittableRandom random) {
    String name = Integer.toString(sent++);
    byte[] text = ("line of " + name + "\n").repeat(random.nextInt(1, 1000)).getBytes(UTF_8);
    testbed.anyGateway(random).put(IN + name, text).required();
    acknowledged.put(name, Contents.md5(text));
    testbed.journal().count(ARRIVED);
  }

  @Override
  public List<String> required() {
    return List.of(ARRIVED);
  }

  /// A file whose job has failed waits for `rules retry`. That command would also make an output
  /// that the rule has forgotten, so every arrival must be accounted for before it.
  @Override
  public void settle() throws Exception {
    List<RuleOperations.RuleInput> failures =
        awaitIdle(rule -> rule.done() + rule.failed()).failures();
    if (!failures.isEmpty()) {
      failures.forEach(
          it -> testbed.journal().tolerate("arrival needed 'rules retry'", it.toString()));
      var _ = testbed.client().call(RuleOperations.RETRY_RULE, RULE);
      awaitIdle(RuleOperations.RuleStatus::done);
    }
  }

  private RuleOperations.RuleDetails awaitIdle(ToLongFunction<RuleOperations.RuleStatus> handled)
      throws Exception {
    return Await.until(
        "the rule has handled every arrival",
        () -> testbed.client().call(RuleOperations.GET_RULE, RULE),
        it ->
            it.rule().state() == RuleOperations.RuleState.IDLE
                && handled.applyAsLong(it.rule()) == storedArrivals());
  }

  private long storedArrivals() {
    return Inventory.list(testbed.client(), new BucketName("rule")).stream()
        .filter(it -> it.key().value().startsWith("in/"))
        .count();
  }

  @Override
  public void check(Inventory stored) {
    violations(acknowledged, stored).forEach(testbed.journal()::violation);
    testbed.journal().count("checked: outputs of the rule", stored.under(OUT).size());
  }

  /// @param acknowledged the value of each such arrival, by its name
  static List<String> violations(Map<String, String> acknowledged, Inventory stored) {
    Set<String> names = new TreeSet<>(acknowledged.keySet());
    names.addAll(stored.under(IN));
    names.addAll(stored.under(OUT));
    List<String> wrong = new ArrayList<>();
    for (String name : names) {
      List<String> one = List.of(acknowledged.getOrDefault(name, stored.current(IN + name)));
      if (!stored.of(IN + name).equals(one) || !stored.of(OUT + name).equals(one)) {
        wrong.add(
            "arrival %s %s: stored as %s, with the outputs %s"
                .formatted(name, one, stored.of(IN + name), stored.of(OUT + name)));
      }
    }
    return wrong;
  }
}
