package dev.millrace.node.model;

import dev.millrace.client.operation.ChangePlan.Consequence;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What a person has read in one step, with the paths of the model.
///
/// @param plan the dry run or the dialog, with a line for each [ChangePlan.Item], if any
/// @param report of a command, it begins with the exit status
record Told(Optional<String> plan, String report) {
  /// The names that the plan lists, without their details.
  Set<String> names(Consequence... consequences) {
    return Stream.of(consequences)
        .flatMap(it ->
            Pattern.compile(Pattern.quote(it.heading()) + " \\(\\d+\\): (.*)\\.")
                .matcher(plan.orElse(""))
                .results())
        .flatMap(it ->
            Stream.of(
                it.group(1)
                    .replaceAll(" \\((moved|on|until|deleted)([^()]|\\([^()]*\\))*\\)", "")
                    .split(", ", -1)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Whether the command has failed, and has named this file.
  boolean refuses(String name) {
    return report.startsWith("exit 1") && report.contains(name + ": ");
  }

  boolean metQuota() {
    return report.contains("quota of");
  }
}
