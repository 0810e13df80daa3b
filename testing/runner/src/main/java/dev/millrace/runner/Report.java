package dev.millrace.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The lines that a run prints.
final class Report {
  private static final int SLOWEST_CLASSES = 10;
  private static final int FAILURE_LINES = 40;
  private static final int LINE_CHARACTERS = 2000;
  private static final String NEEDS = "needs:";
  private static final Pattern FOREIGN_FRAME = Pattern.compile("\\s+at (?!dev\\.millrace\\.).*");

  private Report() {}

  static List<String> leftOut(Map<String, Integer> counts) {
    List<String> lines = new ArrayList<>();
    List<String> needs = new ArrayList<>();
    counts.forEach((tag, count) -> {
      if (tag.startsWith(NEEDS)) {
        needs.add(tag.substring(NEEDS.length()) + " " + count);
      } else {
        lines.add(
            "left out: %s test method%s %s".formatted(count, count == 1 ? "" : "s", remedy(tag)));
      }
    });
    if (!needs.isEmpty()) {
      lines.add(
          "left out: test methods that need more of the machine (%s): ./check --slow runs those that can run here, and testing/needs says what is missing"
              .formatted(String.join(", ", needs)));
    }
    return lines;
  }

  private static String remedy(String tag) {
    return switch (tag) {
      case "quick" -> "of the quick tier: ./check";
      case "data" -> "on public data sets: ./check --data FOLDER";
      case Selection.OTHER_SLICE -> "of the other slices: ./check --full";
      default -> "of the %s tier: ./check --%s".formatted(tag, tag);
    };
  }

  static String of(Result result) {
    return String.format(
        Locale.ROOT,
        "%s %6.1f s %6.1f cpu  %s",
        result.passed() ? "ok    " : "FAILED",
        result.millis() / 1e3,
        result.cpuMillis() / 1e3,
        result.className());
  }

  /// The beginning of the first failure in a log.
  static List<String> failure(Path log) throws IOException {
    try (Stream<String> lines = Files.lines(log)) {
      return lines
          .dropWhile(line -> !line.startsWith(ForkMain.FAILED))
          .takeWhile(line -> !line.startsWith("#ended "))
          .filter(FOREIGN_FRAME.asMatchPredicate().negate())
          .limit(FAILURE_LINES)
          .map(line -> "    " + line.substring(0, Math.min(line.length(), LINE_CHARACTERS)))
          .toList();
    }
  }

  static List<String> summary(List<Result> results) {
    List<String> lines = new ArrayList<>(List.of("the slowest classes:"));
    results.stream()
        .sorted(Comparator.comparingLong(Result::millis).reversed())
        .limit(SLOWEST_CLASSES)
        .forEach(result -> lines.add("  " + of(result)));
    lines.add(
        "%s tests in %s classes, %s failed"
            .formatted(
                results.stream().mapToInt(Result::tests).sum(),
                results.size(),
                results.stream().mapToInt(Result::failures).sum()));
    return lines;
  }
}
