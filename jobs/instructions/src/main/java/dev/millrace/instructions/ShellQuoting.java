package dev.millrace.instructions;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;

/// Quotes a file name as GNU tools do in messages with LC_ALL=C (coreutils manual, section
/// "Formatting the file names", style `shell-escape`). The name is in single quotes, and each run
/// of unprintable bytes interrupts them with an escape section such as `$'\n'`. For example, `a`, a
/// line feed and `b` become `'a'$'\n''b'`.
final class ShellQuoting {
  private static final String LETTERS = "abtnvfr"; // for the bytes 7 to 13

  private ShellQuoting() {}

  /// Quotes the name only when it contains a line feed, as `wc` does.
  static byte[] quoteIfContainsLineFeed(byte[] name) {
    return contains(name, '\n') ? quote(name) : name;
  }

  private static boolean contains(byte[] name, char wanted) {
    for (byte b : name) {
      if (b == wanted) {
        return true;
      }
    }
    return false;
  }

  private static boolean endsEscaped(byte[] name) {
    byte last = name[name.length - 1];
    return last < ' ' || last == 127;
  }

  private static byte[] quote(byte[] name) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(name.length + 16);
    out.write('\'');
    // When a name has a single quote and ends with an escaped byte, GNU tools begin as if an escape
    // were already open. This is a mistake in the tools, but it is what they print.
    boolean escaping = endsEscaped(name) && contains(name, '\'');
    for (byte signed : name) {
      int b = signed & 0xff;
      boolean visible = b >= ' ' && b < 127;
      // Switch between a plain '...' section and an escape section $'...' where necessary.
      if (!visible && !escaping) {
        out.writeBytes("'$'".getBytes(US_ASCII));
        escaping = true;
      } else if (visible && escaping && b != '\'') {
        out.writeBytes("''".getBytes(US_ASCII));
        escaping = false;
      }
      if (b == '\'') {
        out.writeBytes("'\\''".getBytes(US_ASCII));
        escaping = false;
      } else if (visible) {
        out.write(b);
      } else if (b >= 7 && b <= 13) {
        out.write('\\');
        out.write(LETTERS.charAt(b - 7));
      } else {
        out.write('\\');
        out.write('0' + (b >> 6));
        out.write('0' + (b >> 3 & 7));
        out.write('0' + (b & 7));
      }
    }
    out.write('\'');
    return out.toByteArray();
  }
}
