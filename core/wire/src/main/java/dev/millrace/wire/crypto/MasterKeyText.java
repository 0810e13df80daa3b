package dev.millrace.wire.crypto;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.util.HexFormat;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The text form of a key ring. Each key has a line with its number, its 64 hexadecimal digits, and
/// its check value (16 digits), which detects a damaged line. Empty lines and lines that begin with
/// `#` are ignored. In an environment variable `,` separates the lines.
final class MasterKeyText {
  private static final String HEADER =
      """
      # Millrace master keys: number, key, check value.
      # Whoever has this file can read everything that is stored; without it no one can.
      # Keep a copy in another place. Remove no line: old files need old keys.
      """;

  private MasterKeyText() {}

  static String format(Iterable<MasterKey> keys) {
    StringBuilder text = new StringBuilder(HEADER);
    for (MasterKey key : keys) {
      text.append(key.number())
          .append(' ')
          .append(Text.hex(key.raw()))
          .append(' ')
          .append(Text.hex(key.check().toArray()))
          .append('\n');
    }
    return text.toString();
  }

  /// @param sourceName the name of the source for messages
  static NavigableMap<Integer, MasterKey> parse(String text, String sourceName) {
    NavigableMap<Integer, MasterKey> keys = new TreeMap<>();
    int lineNumber = 0;
    for (String line : text.split("\n", -1)) {
      lineNumber++;
      String content = line.strip();
      if (content.isEmpty() || content.startsWith("#")) {
        continue;
      }
      MasterKey key = parseLine(content, sourceName, lineNumber);
      if (keys.put(key.number(), key) != null) {
        throw malformed(sourceName, lineNumber, "key " + key.number() + " occurs twice");
      }
    }
    if (keys.isEmpty()) {
      throw new MillraceException(
          ErrorCode.KEY_MISSING,
          sourceName + ": no master key in it: restore it from your backup copy");
    }
    return keys;
  }

  private static MasterKey parseLine(String line, String sourceName, int lineNumber) {
    String[] fields = line.split("\\s+", -1);
    if (fields.length != 3) {
      throw malformed(sourceName, lineNumber, "it needs a number, a key and a check value");
    }
    MasterKey key;
    try {
      int number = Integer.parseInt(fields[0]);
      byte[] value = HexFormat.of().parseHex(fields[1]);
      if (number < 1 || value.length != Primitives.KEY_BYTES) {
        throw malformed(
            sourceName, lineNumber, "a number from 1 and 64 hexadecimal digits are needed");
      }
      key = new MasterKey(number, value);
    } catch (IllegalArgumentException e) {
      // Don't include the cause, because its message may contain part of the key.
      throw malformed(sourceName, lineNumber, "a number and hexadecimal digits are needed");
    }
    if (!Text.hex(key.check().toArray()).equalsIgnoreCase(fields[2])) {
      throw malformed(sourceName, lineNumber, "the key does not match its check value");
    }
    return key;
  }

  private static MillraceException malformed(String sourceName, int lineNumber, String why) {
    return new MillraceException(
        ErrorCode.CONFIGURATION,
        sourceName + " line " + lineNumber + ": " + why + ": restore it from your backup copy");
  }
}
