package dev.millrace.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Encodes the rows of a parameter table as the labels of a job's inputs. With `--rows`, a job runs
/// its command once for each row, with the cells as environment variables.
///
/// A label lists the row's cells, sorted by column name: `dose=5,seed=1`. In values, `%`, `,`, `/`,
/// `\` and control characters are percent-encoded. The second of two identical rows gets the suffix
/// `,2`, and so on. A label therefore doesn't depend on its row's position, so a row's earlier
/// result can be reused even if the table is reordered or extended.
public final class ParameterRows {
  /// The maximum number of rows in a job. Each row becomes a task, and may produce a file.
  public static final int MOST_ROWS = 20_000;

  private static final int MAX_LABEL_BYTES = 4096;

  /// The longest label that is used unchanged as a file name. File systems allow 255 bytes.
  private static final int MAX_FILE_NAME_BYTES = 200;

  /// A longer label is shortened to this many characters (of up to four bytes each), followed by
  /// [#DIGEST_DIGITS] digits of its digest.
  private static final int SHORTENED_CHARACTERS = 44;

  private static final int DIGEST_DIGITS = 20;
  private static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_]{0,254}");

  /// Variable names that a column can't use, because the shell or the dynamic loader would execute
  /// or replace their values.
  private static final Pattern RESERVED =
      Pattern.compile(
          "(MILLRACE_|BASH|LD_|EPOCH).*|PS[0-4]|PATH|HOME|TMPDIR|(OLD)?PWD|IFS|ENV|CDPATH|SHELLOPTS"
              + "|SHLVL|E?UID|PPID|GROUPS|S?RANDOM|SECONDS|LINENO|OPT(IND|ERR)|HISTCMD|FUNCNAME"
              + "|DIRSTACK|PIPESTATUS|GLOBIGNORE");

  // `SPECIAL` matches a character that must be percent-encoded, and `ESCAPE` an encoded one.
  private static final Pattern SPECIAL = Pattern.compile("[%,/\\\\\\p{Cntrl}]");
  private static final Pattern ESCAPE = Pattern.compile("%([0-7][0-9A-F])");

  private ParameterRows() {}

  /// The label of each row.
  ///
  /// @throws MillraceException INVALID_ARGUMENT
  public static List<String> labels(List<Map<String, String>> rows) {
    checkCount(rows.size());
    Map<String, Integer> seen = new HashMap<>();
    List<String> labels = new ArrayList<>();
    for (Map<String, String> row : rows) {
      row.keySet().forEach(ParameterRows::checkColumn);
      String cells =
          new TreeMap<>(row)
              .entrySet().stream()
                  .map(cell -> cell.getKey() + "=" + escaped(cell.getValue()))
                  .collect(Collectors.joining(","));
      int count = seen.merge(cells, 1, Integer::sum);
      String label = count == 1 ? cells : cells + "," + count;
      String what = "row " + (labels.size() + 1);
      if (row.isEmpty() || row.values().stream().anyMatch(cell -> cell.indexOf('\0') >= 0)) {
        throw invalid(what + " is empty, or has a NUL character: correct it");
      }
      if (label.getBytes(UTF_8).length > MAX_LABEL_BYTES) {
        throw invalid(
            "%s has more than %s bytes: put long values into a file, and send that with --ship"
                .formatted(what, MAX_LABEL_BYTES));
      }
      labels.add(label);
    }
    return labels;
  }

  /// Refuses a table without rows, or with too many.
  public static void checkCount(int rows) {
    if (rows == 0) {
      throw invalid(
          "the table has no rows: put the variable names in the first row, followed by one row per task");
    }
    if (rows > MOST_ROWS) {
      throw invalid("a job can have at most " + MOST_ROWS + " rows: split the table");
    }
  }

  /// Rejects a column name that can't be used as an environment variable.
  public static void checkColumn(String name) {
    String what = "column '" + Text.printable(name) + "'";
    if (!NAME.matcher(name).matches()) {
      throw invalid(
          what
              + " is not a valid variable name: the first row must contain names that start with a letter and use only letters, digits and _");
    }
    if (RESERVED.matcher(name).matches()) {
      throw invalid(
          "%s is reserved by the shell or the system: rename it, for example to '%s'"
              .formatted(what, name.toLowerCase(Locale.ROOT)));
    }
  }

  /// The cells of the row with this label.
  ///
  /// @throws MillraceException INVALID_ARGUMENT
  public static Map<String, String> cells(String label) {
    Map<String, String> cells = new TreeMap<>();
    // Drop the suffix of a repeated row, such as `,2`. Each cell must then be `NAME=VALUE`, without
    // an encoded NUL (`%00`), which an environment variable can't hold.
    for (String cell : label.replaceFirst(",\\d+\\z", "").split(",", -1)) {
      int equals = cell.indexOf('=');
      if (equals < 0 || cell.contains("%00")) {
        throw invalid("'" + Text.printable(label) + "' is not a row: give rows in place of inputs");
      }
      checkColumn(cell.substring(0, equals));
      cells.put(cell.substring(0, equals), unescaped(cell.substring(equals + 1)));
    }
    return cells;
  }

  /// Returns the name of the output file for the row with this label.
  public static String fileName(String label) {
    byte[] bytes = label.getBytes(UTF_8);
    return bytes.length <= MAX_FILE_NAME_BYTES
        ? label
        : label.substring(0, label.offsetByCodePoints(0, SHORTENED_CHARACTERS))
            + "~"
            + Sha256.of(bytes).toString().substring(0, DIGEST_DIGITS);
  }

  private static String escaped(String value) {
    return SPECIAL
        .matcher(value)
        .replaceAll(found ->
            "%" + HexFormat.of().withUpperCase().toHexDigits((byte) found.group().charAt(0)));
  }

  private static String unescaped(String value) {
    return ESCAPE
        .matcher(value)
        .replaceAll(found ->
            Matcher.quoteReplacement(Character.toString(HexFormat.fromHexDigits(found.group(1)))));
  }

  private static MillraceException invalid(String message) {
    return MillraceException.invalid("--rows: " + message);
  }
}
