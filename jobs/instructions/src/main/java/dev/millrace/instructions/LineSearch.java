package dev.millrace.instructions;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.instructions.BasicRegex.BadPatternException;
import dev.millrace.instructions.BasicRegex.Translation;
import java.util.Optional;

/// The compiled form of grep's patterns. Immutable and thread-safe.
///
/// @param literal a string that every matching line contains, if there is one; in lower case when
///   case is ignored
/// @param literalIsSufficient whether every line that contains the literal matches, so that
///   `pattern` need not be tried
/// @param pattern the expression that lines are matched against
record LineSearch(
    boolean ignoreCase,
    Optional<String> literal,
    boolean literalIsSufficient,
    LinePattern pattern) {
  /// Matches a character that has a special meaning in a basic regular expression: a backslash,
  /// `[`, `.`, `*`, `^` or `$`.
  private static final String SPECIAL = "[\\\\\\[.*^$]";

  /// @param patterns one or more patterns, separated by line feeds as for `grep`
  /// @param fixed whether the patterns are literal strings instead of regular expressions
  static LineSearch of(String patterns, boolean fixed, boolean ignoreCase)
      throws BadPatternException {
    // Matching works on bytes, so turn each UTF-8 byte of the patterns into one character.
    String characters = new String(patterns.getBytes(UTF_8), ISO_8859_1);
    if (fixed) {
      characters = characters.replaceAll(SPECIAL, "\\\\$0");
    }
    StringBuilder regex = new StringBuilder();
    Optional<String> literal = Optional.empty();
    boolean isPlainText = false;
    boolean hasWordBoundaries = false;
    long steps = 0;
    String[] patternList = characters.split("\n", -1);
    // Translate each pattern into the syntax of the RE2 regex engine, and join them with `|`.
    // `steps` estimates the compiled size. With several patterns, no one literal is required.
    for (String singlePattern : patternList) {
      PatternCost.checkCharacters(singlePattern.length());
      Translation translation = BasicRegex.translate(singlePattern, ignoreCase);
      steps += 1 + translation.steps();
      PatternCost.checkSteps(steps);
      regex.append(regex.isEmpty() ? "(?:" : "|(?:").append(translation.regex()).append(')');
      hasWordBoundaries |= translation.hasWordEdges();
      literal = patternList.length == 1 ? translation.literal() : Optional.empty();
      isPlainText =
          fixed || !java.util.regex.Pattern.compile(SPECIAL).matcher(singlePattern).find();
    }
    PatternCost.checkEscapes(regex.chars().filter(c -> c == '\\').count());
    // RE2 doesn't support the word boundaries `\<` and `\>`, so they need a different matcher.
    LinePattern pattern =
        hasWordBoundaries
            ? WordBoundaryPattern.of(regex.toString())
            : Re2LinePattern.of(regex.toString());
    return new LineSearch(ignoreCase, literal, isPlainText && literal.isPresent(), pattern);
  }
}
