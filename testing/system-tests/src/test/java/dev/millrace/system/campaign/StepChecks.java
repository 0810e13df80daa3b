package dev.millrace.system.campaign;

import static dev.millrace.system.campaign.KeyOperation.ABSENT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// The script that the campaign's pipeline steps run, and the results that it may leave.
final class StepChecks {
  /// The inputs that all steps share, in the order in which the script reads them.
  static final List<String> INPUTS = List.of("first", "large", "last");

  /// The files that a step's folder has before the step. Each contains its own name.
  static final List<String> FILES_BEFORE = List.of("deleted", "edited", "moved");

  static final List<String> FILES_AFTER = List.of("edited", "numbers", "renamed", "seen");

  /// The pauses give other clients time to replace the inputs, and faults time to hit a step that
  /// has made only some of its changes.
  static final String SCRIPT =
      """
      set -e
      for input in first large last; do (cd /in; md5sum $input) >> seen; sleep 1; done
      rm deleted
      printf ' twice' >> edited
      seq "$1" > numbers
      sleep 1
      mv moved renamed
      """;

  /// What a client knows about one step.
  ///
  /// @param lines how many numbers the step writes
  /// @param earliest the sequence of a commit that was acknowledged before the step was submitted
  /// @param tooLate the sequence of a write that began after the step was accepted, or
  ///   `Long.MAX_VALUE`
  record Submission(int lines, long earliest, long tooLate) {}

  private StepChecks() {}

  /// Checks that a step which succeeded has published all of its changes exactly once, that any
  /// other step has published nothing, and that the step read its inputs from one snapshot.
  ///
  /// @param folder the values of each file in the step's folder, newest first
  /// @param inputs the history of [#INPUTS]
  static Optional<String> violation(
      Submission step, boolean succeeded, Map<String, List<String>> folder, List<Commit> inputs) {
    Map<String, List<String>> expected = new TreeMap<>();
    FILES_BEFORE.forEach(name -> expected.put(name, List.of(md5(name))));
    String seen = folder.getOrDefault("seen", List.of(ABSENT)).getFirst();
    if (succeeded) {
      expected.put("deleted", List.of(ABSENT, md5("deleted")));
      expected.put("edited", List.of(md5("edited twice"), md5("edited")));
      expected.put("moved", List.of(ABSENT, md5("moved")));
      expected.put("renamed", List.of(md5("moved")));
      expected.put("numbers", List.of(md5(numbers(step.lines()))));
      expected.put("seen", List.of(seen));
    }
    if (!folder.equals(expected)) {
      return Optional.of("its folder has %s instead of %s".formatted(folder, expected));
    }
    return succeeded && !snapshots(step, inputs).contains(seen)
        ? Optional.of("its inputs are not a snapshot from the time of its submission")
        : Optional.empty();
  }

  /// Returns the value of the file `seen` for each snapshot that the step may have read.
  private static Set<String> snapshots(Submission step, List<Commit> inputs) {
    Set<String> snapshots = new HashSet<>();
    Map<String, String> current = new HashMap<>();
    for (Commit commit : inputs) {
      current.put(commit.path(), commit.value());
      if (commit.sequence() >= step.earliest() && commit.sequence() < step.tooLate()) {
        snapshots.add(
            md5(INPUTS.stream().map(it -> current.get(it) + "  " + it + "\n").collect(joining())));
      }
    }
    return snapshots;
  }

  private static String numbers(int lines) {
    var text = new StringBuilder();
    IntStream.rangeClosed(1, lines).forEach(number -> text.append(number).append('\n'));
    return text.toString();
  }

  static String md5(String text) {
    return Contents.md5(text.getBytes(UTF_8));
  }
}
