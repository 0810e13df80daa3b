package dev.millrace.worker.cut;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.regex.Pattern;

/// Finds the boundaries between FASTQ reads. A quality line may also begin with `@`, so a read is
/// recognised by all four of its lines and by what follows them:
///
/// ```
///
/// @name          the two reads of a pair have the same name, apart from /1 and /2
/// GATTACA
/// +              alone, or with the name again
/// @IIII+I        as long as the sequence
/// ```
///
/// The two reads of a pair stay together. No cut is made before a read whose lines are wrapped.
final class FastqBoundaries implements RecordBoundaries {
  private static final int LINES = 4;
  private static final int NAME_BYTES = 256;

  /// Matches what follows a read's name: the pair suffix `/1` or `/2`, if there is one, and
  /// everything from the first whitespace on.
  private static final Pattern AFTER_NAME = Pattern.compile("(/[12])?\\s.*", Pattern.DOTALL);

  @Override
  public boolean recordBeginsAt(InputBytes input, long line) {
    return isRead(input, line) && !isSecondOfPair(input, line);
  }

  /// Whether a four-line read begins at position `name`. The variables `name`, `sequence`, `plus`,
  /// `qualities` and `end` are the start positions of five consecutive lines, so the difference
  /// between two neighbours is the length of a line.
  private static boolean isRead(InputBytes input, long name) {
    if (input.at(name) != '@') {
      return false;
    }
    long sequence = input.lineEnd(name);
    long plus = input.lineEnd(sequence);
    if (input.at(plus) != '+') {
      return false;
    }
    long qualities = input.lineEnd(plus);
    boolean plusAlone = input.at(plus + 1) == '\n' || input.at(plus + 1) == '\r';
    long end = input.lineEnd(qualities);
    // If qualities are wrapped over several lines, one may begin with `@` and another with `+`,
    // like a name and its repetition. Wrapped lines are equally long, so require the name and
    // sequence lines to differ in length.
    boolean plusRepeatsName =
        sequence - name != plus - sequence && name(input, plus).equals(name(input, name));
    return (plusAlone || plusRepeatsName)
        && end - qualities == plus - sequence
        && (input.at(end) == '@' || input.at(end) == InputBytes.END);
  }

  /// Whether a read is the second of a pair, which means that the previous read has the same name
  /// and the one before that doesn't.
  private static boolean isSecondOfPair(InputBytes input, long read) {
    String name = name(input, read);
    long first = readBefore(input, read);
    return name(input, first).equals(name)
        && (first == 0 || !name(input, readBefore(input, first)).equals(name));
  }

  private static long readBefore(InputBytes input, long read) {
    long line = read;
    for (int i = 0; i < LINES; i++) {
      line = input.lineBefore(line);
    }
    return line;
  }

  private static String name(InputBytes input, long line) {
    return AFTER_NAME
        .matcher(new String(input.copy(line + 1, NAME_BYTES), ISO_8859_1))
        .replaceFirst("");
  }
}
