package org.example.tally;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.millrace.plugin.InstructionException;

/// Extracts one field from each line of an input, and adds it to [Counts]. The input arrives in
/// buffers, which may end in the middle of a line.
///
/// It follows the rules of `cut`: a line without any delimiter is taken whole, and a missing field
/// is empty. For example, field 3 of `a,b,c` is `c`, of `a,b` is empty, and of `abc` is `abc`.
final class FieldScanner {
  private final int wanted;
  private final byte delimiter;
  private final String label;
  private final Counts counts;
  private final byte[] value = new byte[Counts.VALUE_BYTES];

  /// The length of the value so far. It keeps counting once `value` is full.
  private int length;

  /// The number of the field that is being read.
  private int field = 1;

  private boolean inLine;

  /// @param wanted the number of the field to extract, starting at 1
  /// @param label the input's name, for error messages
  FieldScanner(int wanted, byte delimiter, String label, Counts counts) {
    this.wanted = wanted;
    this.delimiter = delimiter;
    this.label = label;
    this.counts = counts;
  }

  void scan(byte[] bytes, int count) {
    for (int i = 0; i < count; i++) {
      byte b = bytes[i];
      if (b == '\n') {
        endLine();
      } else if (b == delimiter) {
        inLine = true;
        if (field == 1 && wanted > 1) {
          // The line has a delimiter after all, so discard the first field.
          length = 0;
        }
        field++;
      } else {
        inLine = true;
        // Always keep the first field, in case the line turns out to have no delimiter.
        if (field == wanted || field == 1) {
          keep(b);
        }
      }
    }
  }

  /// Call this at the end of the input. It counts a last line that has no line feed.
  void end() {
    if (inLine) {
      endLine();
    }
  }

  private void keep(byte b) {
    if (length < value.length) {
      value[length] = b;
    }
    length++;
  }

  private void endLine() {
    if (length > value.length) {
      throw new InstructionException(
          "'%s': field %s of a line has more than %s bytes: tally another field, or give its delimiter"
              .formatted(label, wanted, Counts.VALUE_BYTES));
    }
    counts.add(new String(value, 0, length, ISO_8859_1), 1);
    length = 0;
    field = 1;
    inLine = false;
  }
}
