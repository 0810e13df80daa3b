package dev.millrace.sql.job;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.millrace.model.KeyPaths;
import dev.millrace.tables.Source;
import dev.millrace.tables.TableFile;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Finds files that may be copies of another file in the same folder, such as `a.csv.bak` or `a
/// (1).csv`. A SQL query over the folder would count their rows twice.
final class LikelyCopies {
  private static final int COMPARED_BYTES = 1 << 16;

  /// Matches backup markers in file names, and the extensions of formats that a file may have been
  /// converted to.
  private static final Pattern COPY_MARKER =
      Pattern.compile(
          "(?i)^copy of |(?:[._]| - | |-)(?:bak|bkp?|backup|copy|kopie|copie)(?:[-_. ]?\\(?\\d[-\\d]*\\)?)?(?=\\.|$)"
              + "|\\.(?:old|orig|save|prev|[ct]sv|xlsx|jsonl?|ndjson|parquet|gz|zst|bz2)(?=\\.|$)");

  /// Matches numbering and similar suffixes, as in `a (1).csv`, `a_old.csv` and `a.csv.1`. Rotated
  /// logs and repeated downloads also have these, so the files' contents are compared as well.
  private static final Pattern NUMBERED =
      Pattern.compile(
          "(?i)(?: ?\\(\\d+\\)|[-_ ](?:old|orig))(?=\\.\\w+$)|(?<=\\.(?:[ct]sv|txt|xlsx|jsonl?|parquet))\\W.*");

  private LikelyCopies() {}

  /// Returns a map from the name of each likely copy to the name of its original.
  ///
  /// For example, `data - copy.csv` is a likely copy of `data.csv` by its name alone. `data
  /// (1).csv` counts as a copy only if the two files also begin alike.
  static Map<String, String> find(List<Source> files) {
    Map<String, String> originals = new TreeMap<>();
    // Each map keeps the first file for a name without its markers. The shortest name is taken for
    // the original, so the files are visited in that order.
    Map<String, Source> byUnmarkedName = new HashMap<>();
    Map<String, Source> byUnnumberedName = new HashMap<>();
    Comparator<Source> originalsFirst =
        Comparator.comparingInt((Source it) -> it.name().length())
            .thenComparing(it -> !TableFile.isTable(it.name()));
    for (Source file : files.stream().sorted(originalsFirst).toList()) {
      Source unmarked = byUnmarkedName.putIfAbsent(nameWithout(COPY_MARKER, file), file);
      Source unnumbered = byUnnumberedName.putIfAbsent(nameWithout(NUMBERED, file), file);
      if (unmarked != null) {
        originals.put(file.name(), unmarked.name());
      } else if (unnumbered != null && beginAlike(file, unnumbered)) {
        originals.put(file.name(), unnumbered.name());
      }
    }
    return originals;
  }

  private static String nameWithout(Pattern marks, Source file) {
    return KeyPaths.parent(file.name()) + marks.matcher(KeyPaths.name(file.name())).replaceAll("");
  }

  /// Whether two files begin with the same bytes. A CSV header without rows doesn't count, because
  /// every file of the table begins with it.
  private static boolean beginAlike(Source one, Source other) {
    int length = Math.clamp(Math.min(one.sizeBytes(), other.sizeBytes()), 0, COMPARED_BYTES);
    byte[] head = one.bytes(0, length);
    return Arrays.equals(head, other.bytes(0, length))
        && (FileFormat.of(one) != FileFormat.CSV
            || new String(head, ISO_8859_1).lines().count() > 1);
  }
}
