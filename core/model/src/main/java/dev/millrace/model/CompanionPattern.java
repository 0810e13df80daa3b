package dev.millrace.model;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.util.List;
import java.util.Optional;

/// A `--companion` pattern, such as `*_R1.fq=*_R2.fq`, which derives the name of a companion file
/// from the name of an input. Each `*` on the right is replaced by the text that the corresponding
/// `*` on the left matched. If a name can match in several ways, earlier wildcards are greedy.
public record CompanionPattern(String input, String companion) {
  /// @throws MillraceException INVALID_ARGUMENT
  public CompanionPattern {
    String text = input + "=" + companion;
    if (text.contains("/")) {
      throw invalid(
          text,
          "a companion must be in the same folder as its input, so the pattern can't contain '/'");
    }
    if (!input.contains("*") || literals(input).size() != literals(companion).size()) {
      throw invalid(text, "both sides need the same number of '*' wildcards, and at least one");
    }
    if (input.equals(companion)) {
      throw invalid(text, "both sides are the same");
    }
  }

  /// Reads the form of [#toString].
  ///
  /// @throws MillraceException INVALID_ARGUMENT
  public static CompanionPattern parse(String text) {
    String[] sides = text.split("=", -1);
    if (sides.length != 2) {
      throw invalid(text, "it needs exactly one '='");
    }
    return new CompanionPattern(sides[0], sides[1]);
  }

  /// Returns the companion's path, or empty if the file name in `path` doesn't match. For example,
  /// `*_R1_*.fq=*_R2_*.fq` maps `run/a_R1_001.fq` to `run/a_R2_001.fq`.
  Optional<String> apply(String path) {
    int nameBegin = path.lastIndexOf('/') + 1;
    List<String> from = literals(input);
    List<String> to = literals(companion);
    // The name must start with the first literal and end with the last. `begin` and `end` enclose
    // the part between them that hasn't been matched yet.
    int begin = nameBegin + from.getFirst().length();
    int end = path.length() - from.getLast().length();
    if (end < begin
        || !path.startsWith(from.getFirst(), nameBegin)
        || !path.endsWith(from.getLast())) {
      return Optional.empty();
    }
    // Match the inner literals from right to left, each at its last possible position, which makes
    // the earlier wildcards greedy. The companion's name is built backwards in `tail`.
    StringBuilder tail = new StringBuilder(to.getLast());
    for (int i = from.size() - 2; i > 0; i--) {
      String literal = from.get(i);
      int at = path.lastIndexOf(literal, end - literal.length());
      if (at < begin) {
        return Optional.empty();
      }
      tail.insert(0, to.get(i) + path.substring(at + literal.length(), end));
      end = at;
    }
    return Optional.of(
        path.substring(0, nameBegin) + to.getFirst() + path.substring(begin, end) + tail);
  }

  /// Splits one side of the pattern at its wildcards. `*_R1_*.fq` gives the empty string, `_R1_`
  /// and `.fq`.
  private static List<String> literals(String side) {
    return List.of(side.split("\\*", -1));
  }

  private static MillraceException invalid(String text, String why) {
    return MillraceException.invalid(
        "--companion '%s': %s: write it as in '*_R1.fq=*_R2.fq' or '*.bam=*.bam.bai'"
            .formatted(Text.printable(text), why));
  }

  @Override
  public String toString() {
    return input + "=" + companion;
  }
}
