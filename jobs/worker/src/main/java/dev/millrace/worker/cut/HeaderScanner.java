package dev.millrace.worker.cut;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;

/// Finds the end of a header that consists of a fixed number of lines or CSV rows. Not thread-safe.
public final class HeaderScanner {
  /// The longest header.
  public static final int MAX_BYTES = (int) ByteUnits.MIB;

  private final CsvScanner rows = CsvScanner.atRowStart();
  private final boolean csv;
  private int linesLeft;

  public HeaderScanner(int lines, boolean csv) {
    this.linesLeft = lines;
    this.csv = csv;
  }

  public boolean ended() {
    return linesLeft == 0;
  }

  /// Takes the next byte of the header.
  public void take(byte next) {
    if (csv ? rows.step(next) : next == '\n') {
      linesLeft--;
    }
  }

  /// The length of the header of an input.
  int headerLength(InputBytes input) {
    int length = 0;
    while (!ended() && input.at(length) != InputBytes.END) {
      if (length == MAX_BYTES) {
        throw new MillraceException(
            ErrorCode.BAD_INPUT,
            "'%s': its header is longer than %s: specify fewer lines with --header, or use --header-prefix"
                .formatted(Text.printable(input.label()), ByteUnits.format(MAX_BYTES)));
      }
      take((byte) input.at(length++));
    }
    return length;
  }
}
