package dev.millrace.instructions;

import java.util.Optional;

/// Translates a POSIX basic regular expression with GNU's extensions into the syntax of RE2. It
/// reads the expression like `grep` in the C locale (POSIX.1-2024, XBD 9.3; GNU grep manual,
/// section 3). A byte stands for the ISO 8859-1 character with the same number.
///
/// Back-references are refused. RE2 does not have them, because it guarantees a time that is linear
/// in the input. RE2 also lacks `\<` and `\>` (start and end of a word). They are copied unchanged,
/// and such an expression is then matched by [WordBoundaryPattern] instead of RE2.
///
/// For example, `^id\(ab\)*+` becomes `\Aid(?:(?:ab))*\x{2b}`. The leading `^` is an anchor, the
/// group becomes non-capturing, and the repetition wraps it in another group. The `+` is escaped,
/// because it is an ordinary character in a basic expression. The translation also reports `id` as
/// a literal that every matching line must contain.
final class BasicRegex {
  private static final int MAX_REPEATS = PatternCost.MAX_REPEATS;

  /// The characters with a special meaning in RE2.
  private static final String SPECIAL = "\\.+*?()|[]{}^$";

  private static final String WORD = "[0-9A-Za-z_]";
  private static final String SPACE = "[\\t\\n\\x{0b}\\f\\r ]";

  private final String pattern;
  private final boolean ignoreCase;
  private final StringBuilder out = new StringBuilder();
  private final LiteralRun literals = new LiteralRun();

  /// Estimates the size of the compiled pattern, and rejects a pattern that is too large.
  private final PatternCost cost = new PatternCost();

  /// The index of the next character to read from `pattern`.
  private int at;

  /// The number of groups that are open.
  private int depth;

  private boolean hasWordEdges;

  /// Whether nothing but anchors has been read since the start of the current expression, group or
  /// alternative. At such a position, `*` is an ordinary character.
  private boolean atBegin = true;

  /// Where the last *atom* starts in `out`. An atom is what a repetition operator applies to: a
  /// character, a character class or a group. It is -1 when there is nothing to repeat.
  private int atomStart = -1;

  /// The start in `out` of each group that is still open, indexed by nesting depth.
  private final int[] groupStarts;

  private BasicRegex(String pattern, boolean ignoreCase) {
    this.pattern = pattern;
    this.ignoreCase = ignoreCase;
    this.groupStarts = new int[pattern.length() + 1];
  }

  /// A pattern translated into RE2 syntax.
  ///
  /// @param hasWordEdges whether the pattern contains `\<` or `\>`, which RE2 does not support
  /// @param literal a string that every matching line contains, if there is one; in lower case when
  ///   case is ignored
  /// @param steps the size of the program that RE2 compiles the pattern to
  record Translation(String regex, boolean hasWordEdges, Optional<String> literal, long steps) {}

  /// Reports an invalid pattern. The message uses grep's wording.
  static final class BadPatternException extends Exception {
    private static final long serialVersionUID = 1;

    BadPatternException(String message) {
      super(message);
    }
  }

  static Translation translate(String pattern, boolean ignoreCase) throws BadPatternException {
    BasicRegex regex = new BasicRegex(pattern, ignoreCase);
    regex.run();
    return new Translation(
        regex.out.toString(), regex.hasWordEdges, regex.literals.longest(), regex.cost.steps());
  }

  private void run() throws BadPatternException {
    while (at < pattern.length()) {
      char c = pattern.charAt(at++);
      switch (c) {
        case '\\' -> escape();
        case '[' -> bracket();
        case '.' -> atom("[^\\n]");
        case '*' -> {
          if (isLiteralOperator()) {
            literal('*');
          } else {
            repeat("*", /* times= */ 1);
          }
        }
        case '^' -> {
          if (startsExpression()) {
            anchor("\\A");
          } else {
            literal('^');
          }
        }
        case '$' -> {
          if (endsExpression()) {
            anchor("\\z");
          } else {
            literal('$');
          }
        }
        default -> literal(c);
      }
    }
    if (depth > 0) {
      throw new BadPatternException("unmatched ( or \\(");
    }
  }

  /// Whether the `^` that was just read is an anchor, because it is at the start of the pattern or
  /// directly after `\(` or `\|`. Anywhere else, it is an ordinary character.
  private boolean startsExpression() {
    int before = at - 1;
    return before == 0 || endsWithOperator(before, '(') || endsWithOperator(before, '|');
  }

  /// Whether `\` and `operator` come directly before `end`, and the backslash itself is not
  /// escaped.
  private boolean endsWithOperator(int end, char operator) {
    if (pattern.charAt(end - 1) != operator) {
      return false;
    }
    int slashes = 0;
    for (int i = end - 2; i >= 0 && pattern.charAt(i) == '\\'; i--) {
      slashes++;
    }
    return slashes % 2 == 1;
  }

  /// Whether the `$` that was just read is an anchor, because it is at the end of the pattern or
  /// directly before `\)` or `\|`.
  private boolean endsExpression() {
    return at == pattern.length() || pattern.startsWith("\\)", at) || pattern.startsWith("\\|", at);
  }

  /// Translates the character that follows a backslash.
  private void escape() throws BadPatternException {
    if (at == pattern.length()) {
      throw new BadPatternException("trailing backslash");
    }
    char c = pattern.charAt(at++);
    switch (c) {
      case '(' -> {
        literals.interrupt();
        cost.openGroup();
        groupStarts[depth++] = out.length();
        out.append("(?:");
        atomStart = -1;
        atBegin = true;
      }
      case ')' -> {
        if (depth == 0) {
          throw new BadPatternException("unmatched ) or \\)");
        }
        literals.interrupt();
        cost.closeGroup();
        out.append(')');
        atomStart = groupStarts[--depth];
        atBegin = false;
      }
      case '|' -> {
        if (depth == 0) {
          literals.alternative();
        }
        literals.interrupt();
        cost.atom();
        out.append('|');
        atomStart = -1;
        atBegin = true;
      }
      case '{' -> interval();
      case '+', '?' -> {
        if (isLiteralOperator()) {
          literal(c);
        } else {
          repeat(String.valueOf(c), /* times= */ 1);
        }
      }
      case 'w' -> atom(WORD);
      case 'W' -> atom("[^0-9A-Za-z_]");
      case 's' -> atom(SPACE);
      case 'S' -> atom("[^\\t\\n\\x{0b}\\f\\r ]");
      case 'b' -> anchor("\\b");
      case 'B' -> anchor("\\B");
      case '<', '>' -> {
        hasWordEdges = true;
        anchor("\\" + c);
      }
      case '`' -> anchor("\\A");
      case '\'' -> anchor("\\z");
      default -> {
        if (c >= '1' && c <= '9') {
          throw new BadPatternException("back-references such as \\" + c + " are not supported");
        }
        literal(c);
      }
    }
  }

  /// Whether a repetition operator has nothing to repeat, and so is an ordinary character.
  ///
  /// @throws BadPatternException if the operator follows an anchor in the middle of the expression,
  ///   as in `a\>*`. GNU `grep` is inconsistent there: it repeats the anchor when it selects lines,
  ///   but treats the operator as an ordinary character when it prints the match
  private boolean isLiteralOperator() throws BadPatternException {
    if (atomStart < 0 && !atBegin) {
      throw new BadPatternException(
          "a repetition of an anchor, such as \\>*, has no clear meaning: put \\ before the *, or leave it out");
    }
    return atomStart < 0;
  }

  private static boolean isLetter(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  }

  private void anchor(String regex) throws BadPatternException {
    literals.interrupt();
    cost.atom();
    out.append(regex);
    atomStart = -1;
  }

  private void atom(String regex) throws BadPatternException {
    literals.interrupt();
    cost.atom();
    atomStart = out.length();
    atBegin = false;
    out.append(regex);
  }

  private void literal(char c) throws BadPatternException {
    cost.atom();
    atomStart = out.length();
    atBegin = false;
    if (ignoreCase && isLetter(c)) {
      // Match both cases, as in `[aA]`. In ASCII, they differ only in the bit `0x20`.
      char lower = (char) (c | 0x20);
      out.append('[').append(lower).append((char) (lower ^ 0x20)).append(']');
      literals.add(lower, depth);
    } else {
      appendCharacter(c);
      literals.add(c, depth);
    }
  }

  private void appendCharacter(char c) {
    if (c >= ' ' && c != 0x7f && SPECIAL.indexOf(c) < 0) {
      out.append(c);
    } else {
      out.append(String.format("\\x{%02x}", (int) c));
    }
  }

  /// Wraps the last atom in a group, and appends a repetition operator.
  ///
  /// @param times how many copies of the atom count toward the pattern's cost. It is 1 for `*`, `+`
  ///   and `?`, which compile to a single copy
  private void repeat(String operator, int times) throws BadPatternException {
    cost.repeat(times);
    literals.repeated(operator);
    out.insert(atomStart, "(?:").append(')').append(operator);
  }

  /// Translates a counted repetition: `\{m\}`, `\{m,n\}`, `\{,n\}` or the open-ended `\{m,\}`. For
  /// the last form, `most` is set to `m`, because it is only used to estimate the pattern's cost.
  private void interval() throws BadPatternException {
    int close = pattern.indexOf("\\}", at);
    if (close < 0) {
      throw new BadPatternException("unmatched \\{");
    }
    if (atomStart < 0) {
      throw new BadPatternException("invalid preceding regular expression");
    }
    String[] bounds = pattern.substring(at, close).split(",", -1);
    at = close + 2;
    int least = bounds[0].isEmpty() && bounds.length == 2 ? 0 : bound(bounds[0]);
    boolean open = bounds.length == 2 && bounds[1].isEmpty();
    int most = bounds.length == 1 ? least : open ? least : bound(bounds[1]);
    if (bounds.length > 2 || most < least) {
      throw new BadPatternException("invalid content of \\{\\}");
    }
    repeat("{" + least + (open ? "," : "," + most) + "}", most);
  }

  private static int bound(String digits) throws BadPatternException {
    if (!digits.matches("[0-9]{1,9}")) {
      throw new BadPatternException("invalid content of \\{\\}");
    }
    int bound = Integer.parseInt(digits);
    if (bound > MAX_REPEATS) {
      throw new BadPatternException("more than " + MAX_REPEATS + " repetitions are not supported");
    }
    return bound;
  }

  private void bracket() throws BadPatternException {
    BracketExpression bracket = BracketExpression.parse(pattern, at);
    at = bracket.end();
    atom(bracket.regex(ignoreCase));
  }

  /// Finds the longest literal string that every match must contain.
  private static final class LiteralRun {
    /// The current literal: the ordinary characters that have been read in a row.
    private final StringBuilder run = new StringBuilder();

    private String longest = "";
    private boolean hasAlternatives;

    /// Whether the last character of `run` is repeated by `+`. The next character must then start a
    /// new literal: `ab\+c` matches `abbc`, which doesn't contain `abc`.
    private boolean endsWithRepetition;

    /// Adds a character, unless it is inside a group, which may turn out to be optional.
    void add(char c, int depth) {
      if (endsWithRepetition) {
        interrupt();
      }
      if (depth == 0) {
        run.append(c);
      }
    }

    /// Records that the last atom is optional or repeated, which ends the current literal. The atom
    /// stays in the literal only after `+`: `abc*` gives `ab`, and `abc\+` gives `abc`. A further
    /// operator can still make the atom optional, so `abc\+*` gives `ab`.
    void repeated(String operator) {
      if (operator.equals("+")) {
        endsWithRepetition = true;
        return;
      }
      if (!run.isEmpty()) {
        run.setLength(run.length() - 1);
      }
      interrupt();
    }

    /// Ends the current literal, and keeps it if it is the longest so far.
    void interrupt() {
      if (run.length() > longest.length()) {
        longest = run.toString();
      }
      run.setLength(0);
      endsWithRepetition = false;
    }

    /// Records a `\|` outside any group. A match may then take either side, so no literal is
    /// reported.
    void alternative() {
      hasAlternatives = true;
    }

    Optional<String> longest() {
      interrupt();
      return hasAlternatives || longest.isEmpty() ? Optional.empty() : Optional.of(longest);
    }
  }
}
