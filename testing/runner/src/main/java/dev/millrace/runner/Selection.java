package dev.millrace.runner;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Decides which tests run.
///
/// @param only a tag that a test must have, or the empty text
/// @param without the tags to leave out. A test is counted under the first one that it has
/// @param names patterns such as `Put*Test` or `PutTest#aMethod`. Without any, all names match
/// @param slice the one slice of the full tier that runs, from 1, or 0 for all of them
record Selection(String only, List<String> without, List<String> names, int slice) {
  static final int SLICES = 12;
  static final String OTHER_SLICE = "slice";

  /// @param leftOut the number of methods for each tag that left them out, or [#OTHER_SLICE]
  record Outcome(List<TestClass> classes, Map<String, Integer> leftOut) {}

  /// @throws IllegalArgumentException when a name matches no test of the tier
  Outcome apply(List<TestMethod> all, Durations durations) {
    for (String name : names) {
      if (all.stream().noneMatch(matcher(name))) {
        throw new IllegalArgumentException(
            "-Dtest=%s: no test has this name: give CLASS or CLASS#METHOD".formatted(name));
      }
      if (all.stream().filter(this::isInTier).noneMatch(matcher(name))) {
        throw new IllegalArgumentException(
            "-Dtest=%s: it is not in the %s tier: leave out the tier".formatted(name, only));
      }
    }
    Predicate<TestMethod> named =
        names.stream().map(Selection::matcher).reduce(Predicate::or).orElse(_ -> true);
    Map<String, Integer> slices = slices(all, durations);
    List<TestMethod> selected = new ArrayList<>();
    Map<String, Integer> leftOut = new TreeMap<>();
    for (TestMethod test : all) {
      if (!named.test(test) || !isInTier(test)) {
        continue;
      }
      Optional<String> tag = without.stream().filter(test::has).findFirst();
      if (tag.isPresent()) {
        leftOut.merge(tag.get(), 1, Integer::sum);
      } else if (slice != 0 && isFull(test) && slices.getOrDefault(test.className(), 0) != slice) {
        leftOut.merge(OTHER_SLICE, 1, Integer::sum);
      } else {
        selected.add(test);
      }
    }
    return new Outcome(durations.longestFirst(TestClass.group(selected)), leftOut);
  }

  /// Gives each class of the full tier, the longest first, to the slice that is shortest so far.
  private static Map<String, Integer> slices(List<TestMethod> all, Durations durations) {
    long[] seconds = new long[SLICES];
    Map<String, Integer> slices = new HashMap<>();
    List<TestClass> full = TestClass.group(all.stream().filter(Selection::isFull).toList());
    for (TestClass test : durations.longestFirst(full)) {
      int shortest = 0;
      for (int i = 1; i < SLICES; i++) {
        if (seconds[i] < seconds[shortest]) {
          shortest = i;
        }
      }
      seconds[shortest] += durations.of(test);
      slices.put(test.name(), shortest + 1);
    }
    return slices;
  }

  private boolean isInTier(TestMethod test) {
    return only.isEmpty() || test.tags().contains(only);
  }

  private static boolean isFull(TestMethod test) {
    return test.tags().contains("full") && !test.tags().contains("release");
  }

  private static Predicate<TestMethod> matcher(String name) {
    String whole = name.contains("#") ? name : name + "#*";
    Pattern pattern = Pattern.compile(Pattern.quote(whole).replace("*", "\\E.*\\Q"));
    return test ->
        pattern
            .matcher(
                (name.contains(".") ? test.className() : test.simpleClassName())
                    + "#"
                    + test.name())
            .matches();
  }
}
