package dev.millrace.instructions.pipeline;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The arguments of a standard tool, parsed as `getopt` does, but only for a given list of short
/// options.
///
/// @param given each option's letter, followed by its value if it takes one
record ToolOptions(List<String> given, List<String> operands) {
  /// Returns empty if there is any other option, or if a value is missing. An option after an
  /// operand is also refused, because tools disagree on what that means.
  ///
  /// @param flags the letters of the options without a value
  /// @param valued the letters of the options with one
  static Optional<ToolOptions> parse(List<String> arguments, String flags, String valued) {
    List<String> given = new ArrayList<>();
    int next = 0;
    while (next < arguments.size() && isOption(arguments.get(next))) {
      String word = arguments.get(next++);
      if (word.equals("--")) {
        return Optional.of(new ToolOptions(given, arguments.subList(next, arguments.size())));
      }
      int at = 1;
      for (; at < word.length() && flags.indexOf(word.charAt(at)) >= 0; at++) {
        given.add(word.substring(at, at + 1));
      }
      if (at < word.length()) {
        boolean valueFollows = at == word.length() - 1;
        if (valued.indexOf(word.charAt(at)) < 0 || (valueFollows && next == arguments.size())) {
          return Optional.empty();
        }
        given.add(word.substring(at) + (valueFollows ? arguments.get(next++) : ""));
      }
    }
    List<String> operands = arguments.subList(next, arguments.size());
    return operands.stream().anyMatch(ToolOptions::isOption)
        ? Optional.empty()
        : Optional.of(new ToolOptions(given, operands));
  }

  private static boolean isOption(String word) {
    return word.startsWith("-") && word.length() > 1;
  }

  boolean has(char letter) {
    return !values(letter).isEmpty();
  }

  List<String> values(char letter) {
    return given.stream()
        .filter(one -> one.charAt(0) == letter)
        .map(one -> one.substring(1))
        .toList();
  }

  /// Whether no option other than these is given.
  boolean hasOnly(String letters) {
    return given.stream().allMatch(one -> letters.indexOf(one.charAt(0)) >= 0);
  }

  /// Returns the scripts or patterns, which are the values of `-e` or else the only operand. The
  /// list is empty if there is any further operand, because that would be a file to read.
  List<String> expressions() {
    if (has('e')) {
      return operands.isEmpty() ? values('e') : List.of();
    }
    return operands.size() == 1 ? operands : List.of();
  }
}
