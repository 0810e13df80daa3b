package dev.millrace.cli.jobs;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Digests;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.show.Printable;
import dev.millrace.client.operation.EraseOperations;
import dev.millrace.local.LocalErrors;
import dev.millrace.model.ByteRange;
import dev.millrace.model.JobId;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.ParameterRows;
import dev.millrace.tables.AmbiguousFileException;
import dev.millrace.tables.Dialect;
import dev.millrace.tables.Rows;
import dev.millrace.tables.Source;
import dev.millrace.tables.TableFile;
import dev.millrace.tables.UnreadableTableException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The CSV table of `run --rows`, which runs a command once per row. The first row has the names of
/// the environment variables that receive each row's cells.
///
/// @param rows the cells of each row, by the names of their columns
/// @param stored the table's file, if it is in the store
/// @param md5 the MD5 of the file, which together with its size identifies a local table
record RowsFile(
    List<Map<String, String>> rows, Optional<ObjectRef> stored, long sizeBytes, String md5) {
  private static final int MAX_BYTES = (int) (16 * ByteUnits.MIB);

  /// The possible separators. Column names can't contain them, so the first one in the header row
  /// is the table's separator.
  private static final Pattern SEPARATOR = Pattern.compile("[,;\t|]");

  /// Tells the store which table a job's rows came from. If the table is later erased, the store
  /// can then find the results that were derived from it.
  void recordSource(JobId job, Session session) {
    session.call(
        EraseOperations.NOTE_ROWS, new EraseOperations.RowTable(job, stored, sizeBytes, md5));
  }

  /// Reads and parses the table.
  ///
  /// @param source a local file, an `mr://` name, or `-` for standard input
  static RowsFile read(String source, Session session) {
    Optional<ObjectInfo> stored =
        Optional.of(source)
            .filter(it -> it.startsWith(ObjectName.SCHEME))
            .map(it -> session.files().stat(ObjectName.parse(it).ref(Optional.empty())));
    try {
      byte[] bytes = bytes(source, stored, session);
      Source file = Source.of(source, bytes);
      // Read the table twice: first only the header line, to find the separator, and then all rows.
      String separator;
      try (Rows rows = open(file, ",")) {
        // `nextFilled` returns the next non-empty row, or null at the end.
        Rows.Line names = rows.nextFilled(/* checkCancelled= */ () -> {});
        separator =
            SEPARATOR
                .matcher(names == null ? "" : names.text())
                .results()
                .map(MatchResult::group)
                .findFirst()
                .orElse(",");
      }
      try (Rows rows = open(file, separator)) {
        return new RowsFile(
            cells(source, rows),
            stored.map(ObjectInfo::ref),
            bytes.length,
            Text.hex(Digests.md5().digest(bytes)));
      }
    } catch (AmbiguousFileException e) {
      throw invalid(source, e.questions().getFirst().question() + ": save it as CSV in UTF-8");
    } catch (UnreadableTableException e) {
      throw new MillraceException(ErrorCode.BAD_INPUT, String.valueOf(e.getMessage()), e);
    } catch (IOException e) {
      throw invalid(source, "it can't be read (" + e.getMessage() + "): save it again as CSV");
    }
  }

  private static Rows open(Source file, String separator) throws IOException {
    return TableFile.of(
            file,
            new Dialect(
                Optional.of(separator),
                /* decimal= */ Optional.empty(),
                /* encoding= */ Optional.empty(),
                /* sheet= */ Optional.empty()),
            Rows.Bounds.FREE_TEXT)
        .open();
  }

  private static List<Map<String, String>> cells(String source, Rows rows) throws IOException {
    Rows.Line header = rows.nextFilled(() -> {});
    List<String> names = header == null ? List.of() : List.copyOf(header.cells());
    names.forEach(ParameterRows::checkColumn);
    if (Set.copyOf(names).size() < names.size()) {
      throw invalid(source, "two columns have the same name: rename one");
    }
    List<Map<String, String>> all = new ArrayList<>();
    for (Rows.Line row; (row = rows.nextFilled(() -> {})) != null; ) {
      List<String> cells = values(source, row);
      if (cells.size() != names.size()) {
        throw invalid(
            source,
            "line %s has %s for %s: give every row one cell per column, and put double quotes around cells that contain the separator"
                .formatted(
                    row.number(),
                    Printable.count(cells.size(), "cell"),
                    Printable.count(names.size(), "name")));
      }
      all.add(
          IntStream.range(0, names.size())
              .boxed()
              .collect(Collectors.toMap(names::get, cells::get)));
      ParameterRows.checkCount(all.size());
    }
    return all;
  }

  /// Returns a row's values exactly as written, except that spaces around unquoted cells are
  /// removed, and line breaks within a cell become `\n`.
  private static List<String> values(String source, Rows.Line row) {
    String text = row.text();
    // If the reader can't parse a line, it returns the whole line as the first cell, quotes and
    // all. A properly quoted cell would have lost its quotes.
    if (text.stripLeading().startsWith("\"") && row.written(0).equals(text)) {
      throw invalid(
          source,
          "line %s has a misplaced double quote: put the whole cell in double quotes, and double any quotes inside it"
              .formatted(row.number()));
    }
    // A quoted cell keeps its spaces. The reader doesn't say which cells were quoted, so look for
    // the cell's quoted form in the line.
    return IntStream.range(0, row.cells().size())
        .mapToObj(row::written)
        .map(cell -> text.contains('"' + cell.replace("\"", "\"\"") + '"') ? cell : cell.strip())
        .map(cell -> cell.replace("\r\n", "\n"))
        .toList();
  }

  private static byte[] bytes(String source, Optional<ObjectInfo> stored, Session session)
      throws IOException {
    byte[] bytes;
    if (stored.isPresent()) {
      checkSize(source, stored.get().sizeBytes());
      var sink = new ByteArrayOutputStream();
      var _ = session.files().get(stored.get().ref(), ByteRange.whole(), sink);
      bytes = sink.toByteArray();
    } else if (source.equals("-")) {
      bytes = session.terminal().in().readNBytes(MAX_BYTES + 1);
    } else {
      try (InputStream in = Files.newInputStream(session.path(source))) {
        bytes = in.readNBytes(MAX_BYTES + 1);
      } catch (IOException e) {
        throw LocalErrors.reading(session.path(source), e);
      }
    }
    checkSize(source, bytes.length);
    return bytes;
  }

  private static void checkSize(String source, long sizeBytes) {
    if (sizeBytes > MAX_BYTES) {
      throw invalid(
          source, "it is larger than " + ByteUnits.format(MAX_BYTES) + ": split the table");
    }
  }

  private static MillraceException invalid(String source, String whyAndRemedy) {
    return MillraceException.invalid("--rows " + Text.printable(source) + ": " + whyAndRemedy);
  }
}
