package dev.millrace.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Skips a test whose `needs:` tag this machine doesn't meet, with the reason from `testing/needs`.
/// If the environment variable `CI` is `true`, the test fails instead.
public final class NeedsCondition implements ExecutionCondition {
  static final String PREFIX = "needs:";

  private final Map<String, Optional<String>> reasons = new ConcurrentHashMap<>();

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    return System.getProperty("millrace.test.tags") != null
        ? ConditionEvaluationResult.enabled("./check has probed the machine already")
        : evaluate(context.getTags(), Boolean.parseBoolean(System.getenv("CI")));
  }

  ConditionEvaluationResult evaluate(Set<String> tags, boolean strict) {
    Optional<String> unmet =
        tags.stream()
            .filter(tag -> tag.startsWith(PREFIX))
            .flatMap(tag ->
                reasons
                    .computeIfAbsent(tag.substring(PREFIX.length()), NeedsCondition::probe)
                    .stream())
            .findFirst();
    if (strict && unmet.isPresent()) {
      throw new AssertionError(unmet.get());
    }
    return unmet
        .map(ConditionEvaluationResult::disabled)
        .orElse(ConditionEvaluationResult.enabled("all needs are met"));
  }

  private static Optional<String> probe(String need) {
    try {
      Process process =
          new ProcessBuilder(Checkout.resolve("testing/needs").toString(), "require", need)
              .redirectErrorStream(true)
              .start();
      String reason = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
      return process.onExit().join().exitValue() == 0 ? Optional.empty() : Optional.of(reason);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
