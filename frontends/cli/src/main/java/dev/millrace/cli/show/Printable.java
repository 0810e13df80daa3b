package dev.millrace.cli.show;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.RawText;
import dev.millrace.model.FileAttributes;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Locale;

/// Formats values for display, always on one line.
public final class Printable {
  private static final HexFormat HEX = HexFormat.of();
  private static final long MILLIS_PER_SECOND = 1000;

  private Printable() {}

  /// Escapes text for display on one line, without truncating it. Control characters, bidirectional
  /// text controls and invalid bytes are shown as hexadecimal escapes, so that a name can't move
  /// the cursor or break the line.
  public static String of(String raw) {
    String text = RawText.forDisplay(raw);
    StringBuilder out = null;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      boolean control = Character.isISOControl(c);
      if (!control && !isBidiOrLineSeparator(c)) {
        if (out != null) {
          out.append(c);
        }
        continue;
      }
      if (out == null) {
        out = new StringBuilder(text.length() + 8).append(text, 0, i);
      }
      if (control) {
        out.append("\\x").append(HEX.toHexDigits((byte) c));
      } else {
        out.append("\\u").append(HEX.toHexDigits(c));
      }
    }
    return out == null ? text : out.toString();
  }

  private static boolean isBidiOrLineSeparator(char c) {
    return (c >= '\u202a' && c <= '\u202e')
        || (c >= '\u2066' && c <= '\u2069')
        || c == '\u2028'
        || c == '\u2029';
  }

  /// Local time to the second, ISO 8601 with a space.
  public static String time(long millis, ZoneId zone) {
    return Times.FORMAT.format(Instant.ofEpochMilli(millis).atZone(zone));
  }

  // Created when the first time is shown, because most commands show none.
  private static final class Times {
    static final DateTimeFormatter FORMAT = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss");
  }

  /// Formats a duration, such as `1.2 s`, `3 min 20 s` or `2 h 5 min`.
  public static String duration(long millis) {
    long seconds = millis / MILLIS_PER_SECOND;
    if (seconds < 60) {
      return seconds + "." + (millis % MILLIS_PER_SECOND) / 100 + " s";
    }
    if (seconds < 3600) {
      return seconds / 60 + " min " + seconds % 60 + " s";
    }
    return seconds / 3600 + " h " + seconds % 3600 / 60 + " min";
  }

  /// Formats a count with its noun, such as `1 file` or `2 files`.
  public static String count(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }

  /// Returns the name of a constant in lower case.
  public static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  /// Formats the size column of a file. A symbolic link is marked instead, in two words like a
  /// size, so that scripts still find the other columns.
  public static String size(long sizeBytes, FileAttributes file) {
    return file.link() ? "-> link" : ByteUnits.format(sizeBytes);
  }
}
