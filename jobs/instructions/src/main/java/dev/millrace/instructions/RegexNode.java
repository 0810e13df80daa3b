package dev.millrace.instructions;

import java.util.BitSet;
import java.util.List;

/// A node in the syntax tree of a regular expression that has word boundaries. Immutable.
sealed interface RegexNode {
  /// Matches one byte in `set`. The set must not be modified.
  record Bytes(BitSet set) implements RegexNode {}

  /// A zero-width assertion, such as an anchor or a word boundary.
  record Place(At at) implements RegexNode {}

  record Sequence(List<RegexNode> parts) implements RegexNode {
    public Sequence {
      parts = List.copyOf(parts);
    }
  }

  record Choice(List<RegexNode> parts) implements RegexNode {
    public Choice {
      parts = List.copyOf(parts);
    }
  }

  /// A repeated part.
  ///
  /// @param max [#UNLIMITED] for no limit
  record Repeat(RegexNode part, int min, int max) implements RegexNode {
    static final int UNLIMITED = -1;
  }

  /// The kinds of zero-width assertion.
  enum At {
    LINE_BEGIN,
    LINE_END,
    WORD_BEGIN,
    WORD_END,
    WORD_EDGE,
    NO_WORD_EDGE;

    /// Whether this assertion holds at a position.
    ///
    /// @param before the class of the byte before the position
    /// @param next the class of the byte after the position
    boolean holds(Side before, Side next) {
      boolean wordBefore = before == Side.WORD;
      boolean wordNext = next == Side.WORD;
      return switch (this) {
        case LINE_BEGIN -> before == Side.NOTHING;
        case LINE_END -> next == Side.NOTHING;
        case WORD_BEGIN -> !wordBefore && wordNext;
        case WORD_END -> wordBefore && !wordNext;
        case WORD_EDGE -> wordBefore != wordNext;
        case NO_WORD_EDGE -> wordBefore == wordNext;
      };
    }
  }

  /// The kind of the byte on one side of a position.
  enum Side {
    /// There is no byte, because the line begins or ends there.
    NOTHING,
    WORD,
    OTHER;

    static Side of(byte b) {
      boolean word =
          b == '_' || (b >= '0' && b <= '9') || (b >= 'a' && b <= 'z') || (b >= 'A' && b <= 'Z');
      return word ? WORD : OTHER;
    }
  }
}
