package dev.millrace.sandbox.runtime;

import dev.millrace.sandbox.IsolationProperty;
import dev.millrace.sandbox.SandboxEnd;
import dev.millrace.sandbox.SandboxReport.Property;
import dev.millrace.sandbox.SandboxRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Interprets the output of the self-test script `look.sh` (or `look-restricted.sh`), which runs
/// inside a sandbox and tries to break out of it. This class does no I/O. An isolation property
/// holds if there was at least one attempt to break it and all attempts failed, so a run without
/// attempts proves nothing.
///
/// The script prints these lines, where `KEY` is an [IsolationProperty#selfTestKey]:
///
/// ```
/// held KEY DESCRIPTION     an attempt that the sandbox stopped
/// broke KEY DESCRIPTION    an attempt that succeeded
/// variable NAME=VALUE      an environment variable that the script could read
/// end                      the script ran to its end
/// ```
record SelfTestOutput(List<String> lines) {
  private static final String VARIABLE = "variable ";
  private static final String END = "end";

  /// Variables that shells set themselves.
  private static final Set<String> SHELL_VARIABLES = Set.of("PWD", "OLDPWD", "SHLVL", "_");

  SelfTestOutput {
    lines = List.copyOf(lines);
  }

  static SelfTestOutput parse(String output) {
    return new SelfTestOutput(output.lines().toList());
  }

  /// Returns whether one isolation property held, with the evidence.
  ///
  /// @param end how the script ended, which is included in the report if the script didn't get far
  ///   enough
  Property property(IsolationProperty isolationProperty, SandboxEnd end) {
    List<String> broke = attempts("broke", isolationProperty);
    if (!broke.isEmpty()) {
      return Property.missing(
          isolationProperty.title(),
          "broken: " + String.join("; ", broke),
          SandboxAdvice.UPDATE_OR_REPORT);
    }
    List<String> held = attempts("held", isolationProperty);
    if (held.isEmpty() || !lines.contains(END)) {
      return Property.missing(
          isolationProperty.title(),
          "the test could not be done: " + end,
          SandboxAdvice.forUnfinishedTest(end));
    }
    String first = held.getFirst();
    return Property.held(
        isolationProperty.title(),
        held.size() == 1 ? first : first + ", and " + (held.size() - 1) + " more");
  }

  private List<String> attempts(String word, IsolationProperty isolationProperty) {
    String start = word + " " + isolationProperty.selfTestKey() + " ";
    return lines.stream()
        .filter(line -> line.startsWith(start))
        .map(line -> line.substring(start.length()))
        .toList();
  }

  /// Whether programs see only the variables that they were given.
  Property environment(SandboxEnd end) {
    String title = IsolationProperty.ENVIRONMENT.title();
    Set<String> leakedVariables = new TreeSet<>();
    List<String> seen = new ArrayList<>();
    for (String line : lines) {
      if (line.startsWith(VARIABLE)) {
        String name = line.substring(VARIABLE.length()).split("=", 2)[0];
        seen.add(name);
        if (!SHELL_VARIABLES.contains(name)
            && !SandboxRequest.standardEnvironment().containsKey(name)) {
          leakedVariables.add(name);
        }
      }
    }
    if (!leakedVariables.isEmpty()) {
      return Property.missing(
          title, "broken: these can be read: " + leakedVariables, SandboxAdvice.UPDATE_OR_REPORT);
    }
    if (seen.isEmpty() || !lines.contains(END)) {
      return Property.missing(
          title, "the test could not be done: " + end, SandboxAdvice.forUnfinishedTest(end));
    }
    return Property.held(title, "read the variables of every process inside");
  }
}
