package dev.millrace.instructions;

import dev.millrace.instructions.BasicRegex.BadPatternException;
import java.util.BitSet;

/// A parsed bracket expression from a POSIX regular expression, such as `[^[:digit:]a-f]`. It
/// denotes a set of bytes in the C locale (POSIX.1-2024, XBD 9.3.5).
///
/// @param members the bytes listed, before any complement is applied
/// @param complement whether the expression starts with `^`, and so matches the bytes not listed
/// @param end the index in the pattern just after the closing bracket
record BracketExpression(BitSet members, boolean complement, int end) {
  private static final int BYTES = 256;

  /// @param from the index after the opening bracket
  static BracketExpression parse(String pattern, int from) throws BadPatternException {
    BitSet members = new BitSet(BYTES);
    boolean complement = pattern.startsWith("^", from);
    int at = complement ? from + 1 : from;
    for (boolean first = true; ; first = false) {
      if (at >= pattern.length()) {
        throw new BadPatternException("unmatched [, [^, [:, [., or [=");
      }
      // A `]` in the first position is an ordinary member, as in `[]a]`.
      if (pattern.charAt(at) == ']' && !first) {
        return new BracketExpression(members, complement, at + 1);
      }
      if (pattern.startsWith("[:", at)) {
        int close = closing(pattern, at, ":]");
        PosixClasses.members(pattern.substring(at + 2, close))
            .orElseThrow(() -> new BadPatternException("invalid character class name"))
            .forEach(members::set);
        at = close + 2;
        continue;
      }
      Element low = Element.parse(pattern, at);
      at = low.end;
      // A `-` forms a range, unless it comes last, as in `[a-]`, where it is an ordinary member.
      boolean range =
          pattern.startsWith("-", at) && at + 1 < pattern.length() && pattern.charAt(at + 1) != ']';
      if (!range) {
        members.set(low.value);
        continue;
      }
      Element high = Element.parse(pattern, at + 1);
      at = high.end;
      if (high.value < low.value) {
        throw new BadPatternException("invalid range end");
      }
      members.set(low.value, high.value + 1);
    }
  }

  /// Returns the index of `close`, such as `:]`, after the two-character opener at index `at`.
  private static int closing(String pattern, int at, String close) throws BadPatternException {
    int found = pattern.indexOf(close, at + 2);
    if (found < 0) {
      throw new BadPatternException("unmatched [, [^, [:, [., or [=");
    }
    return found;
  }

  /// One character in a bracket expression. It is written either plainly, or as a collating symbol
  /// `[.c.]` or an equivalence class `[=c=]`. In the C locale, all three mean just that character.
  ///
  /// @param end the index in the pattern just after the element
  private record Element(int value, int end) {
    static Element parse(String pattern, int at) throws BadPatternException {
      boolean bracketed = pattern.startsWith("[.", at) || pattern.startsWith("[=", at);
      if (!bracketed) {
        return new Element(pattern.charAt(at), at + 1);
      }
      int close = closing(pattern, at, pattern.charAt(at + 1) + "]");
      // There must be exactly one character between the delimiters.
      if (close != at + 3) {
        throw new BadPatternException("invalid collation character");
      }
      return new Element(pattern.charAt(at + 2), close + 2);
    }
  }

  /// Returns the expression in the syntax of the RE2 regex engine.
  String regex(boolean ignoreCase) {
    BitSet set = (BitSet) members.clone();
    if (ignoreCase) {
      for (int upper = 'A'; upper <= 'Z'; upper++) {
        int lower = upper + 0x20;
        if (set.get(upper) || set.get(lower)) {
          set.set(upper);
          set.set(lower);
        }
      }
    }
    if (complement) {
      set.flip(0, BYTES);
    }
    // A match must stay within one line, so even a complement never matches a line feed.
    set.clear('\n');
    if (set.isEmpty()) {
      return "[^\\x{00}-\\x{10ffff}]"; // matches nothing
    }
    // Write each run of consecutive bytes as a hexadecimal range, such as `\x{61}-\x{66}` for a-f.
    StringBuilder regex = new StringBuilder("[");
    for (int low = set.nextSetBit(0); low >= 0; ) {
      int end = set.nextClearBit(low);
      regex.append(String.format("\\x{%02x}-\\x{%02x}", low, end - 1));
      low = set.nextSetBit(end);
    }
    return regex.append(']').toString();
  }
}
