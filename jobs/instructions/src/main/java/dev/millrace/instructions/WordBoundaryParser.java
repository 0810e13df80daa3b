package dev.millrace.instructions;

import dev.millrace.instructions.BasicRegex.BadPatternException;
import dev.millrace.instructions.RegexNode.At;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// Parses a regular expression that [BasicRegex] has translated from grep's syntax. Such an
/// expression uses a small subset of RE2's syntax, plus the word boundaries `\<` and `\>`, which
/// RE2 does not have.
///
/// This is a recursive descent parser. The translator's output is always well formed, so the syntax
/// isn't checked again here. The grammar is:
///
/// ```text
/// choice    = sequence ("|" sequence)*
/// sequence  = (atom operator*)*
/// atom      = "(?:" choice ")"  |  "[" set "]"  |  anchor or word boundary  |  character
/// operator  = "*"  |  "+"  |  "?"  |  "{m,n}"  |  "{m,}"
/// ```
final class WordBoundaryParser {
  /// The number of different byte values. Each character of the expression stands for one byte.
  private static final int BYTE_VALUES = 256;

  private static final int HEX = 16;

  /// The maximum nesting depth of groups, which also bounds the parser's recursion.
  private static final int MAX_DEPTH = 500;

  private final String regex;

  /// The index of the next character to read.
  private int at;

  private int depth;

  private WordBoundaryParser(String regex) {
    this.regex = regex;
  }

  static RegexNode parse(String regex) throws BadPatternException {
    return new WordBoundaryParser(regex).choice();
  }

  private RegexNode choice() throws BadPatternException {
    if (depth++ == MAX_DEPTH) {
      throw new BadPatternException("more than " + MAX_DEPTH + " groups within groups");
    }
    List<RegexNode> parts = new ArrayList<>(List.of(sequence()));
    while (consume("|")) {
      parts.add(sequence());
    }
    depth--;
    return parts.size() == 1 ? parts.getFirst() : new RegexNode.Choice(parts);
  }

  private RegexNode sequence() throws BadPatternException {
    List<RegexNode> parts = new ArrayList<>();
    while (at < regex.length() && regex.charAt(at) != '|' && regex.charAt(at) != ')') {
      RegexNode part = atom();
      // Apply repetition operators until no further one is consumed.
      int positionBefore;
      do {
        positionBefore = at;
        part = repeated(part);
      } while (at > positionBefore);
      parts.add(part);
    }
    return parts.size() == 1 ? parts.getFirst() : new RegexNode.Sequence(parts);
  }

  private RegexNode atom() throws BadPatternException {
    if (consume("(?:")) {
      RegexNode group = choice();
      consume(")");
      return group;
    }
    if (consume("[")) {
      return set();
    }
    // Try each anchor and word boundary. These match a place between two bytes, and consume none.
    for (At place : At.values()) {
      if (consume(syntaxOf(place))) {
        return new RegexNode.Place(place);
      }
    }
    BitSet one = new BitSet(BYTE_VALUES);
    one.set(character());
    return new RegexNode.Bytes(one);
  }

  private static String syntaxOf(At place) {
    return switch (place) {
      case LINE_BEGIN -> "\\A";
      case LINE_END -> "\\z";
      case WORD_BEGIN -> "\\<";
      case WORD_END -> "\\>";
      case WORD_EDGE -> "\\b";
      case NO_WORD_EDGE -> "\\B";
    };
  }

  /// Applies one repetition operator to `part`, or returns `part` unchanged if none follows.
  private RegexNode repeated(RegexNode part) {
    if (consume("*")) {
      return new RegexNode.Repeat(part, /* min= */ 0, RegexNode.Repeat.UNLIMITED);
    }
    if (consume("+")) {
      return new RegexNode.Repeat(part, /* min= */ 1, RegexNode.Repeat.UNLIMITED);
    }
    if (consume("?")) {
      return new RegexNode.Repeat(part, /* min= */ 0, /* max= */ 1);
    }
    if (consume("{")) {
      int close = regex.indexOf('}', at);
      String[] bounds = regex.substring(at, close).split(",", -1);
      at = close + 1;
      return new RegexNode.Repeat(
          part,
          Integer.parseInt(bounds[0]),
          bounds[1].isEmpty() ? RegexNode.Repeat.UNLIMITED : Integer.parseInt(bounds[1]));
    }
    return part;
  }

  /// Parses a character class such as `[^a-z_]`, whose `[` has already been consumed.
  private RegexNode set() {
    boolean complement = consume("^");
    BitSet set = new BitSet(BYTE_VALUES);
    while (!consume("]")) {
      int low = character();
      int high = consume("-") ? character() : low;
      set.set(low, Math.min(high, BYTE_VALUES - 1) + 1);
    }
    if (complement) {
      set.flip(0, BYTE_VALUES);
    }
    return new RegexNode.Bytes(set);
  }

  /// Reads a literal character, an escape such as `\t`, or a hexadecimal code such as `\x{2b}`.
  private int character() {
    char c = regex.charAt(at++);
    if (c != '\\') {
      return c;
    }
    char escaped = regex.charAt(at++);
    return switch (escaped) {
      case 't' -> '\t';
      case 'n' -> '\n';
      case 'f' -> '\f';
      case 'r' -> '\r';
      case 'x' -> {
        int close = regex.indexOf('}', at);
        int code = Integer.parseInt(regex, at + 1, close, HEX);
        at = close + 1;
        yield code;
      }
      default -> throw new IllegalStateException("bug: \\" + escaped + " in " + regex);
    };
  }

  private boolean consume(String text) {
    boolean there = regex.startsWith(text, at);
    at += there ? text.length() : 0;
    return there;
  }
}
