package dev.millrace.cluster.bandwidth;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.StringTokenizer;

/// Reads the tables in `/proc`, whose fields are separated by spaces and colons.
public final class ProcTable {
  private ProcTable() {}

  /// Returns up to `maxRows` rows after the header, or none if the file can't be read.
  public static List<List<String>> read(Path file, int headerLines, int maxRows) {
    try {
      return new String(Files.readAllBytes(file), UTF_8)
          .lines()
          .skip(headerLines)
          .limit(maxRows)
          .map(ProcTable::fields)
          .toList();
    } catch (IOException _) {
      return List.of();
    }
  }

  /// Returns a numeric field, or 0 if this kernel doesn't provide it.
  public static long number(List<String> row, int index) {
    return index < row.size() ? Long.parseUnsignedLong(row.get(index)) : 0;
  }

  private static List<String> fields(String line) {
    List<String> fields = new ArrayList<>();
    for (var words = new StringTokenizer(line, " :"); words.hasMoreTokens(); ) {
      fields.add(words.nextToken());
    }
    return fields;
  }
}
