package dev.millrace.console.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Text;
import dev.millrace.client.Files;
import dev.millrace.model.ByteRange;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.tables.AmbiguousFileException;
import dev.millrace.tables.Dialect;
import dev.millrace.tables.FormatQuestion;
import dev.millrace.tables.InvalidTextException;
import dev.millrace.tables.Rows;
import dev.millrace.tables.Source;
import dev.millrace.tables.TableHead;
import dev.millrace.tables.TextFile;
import dev.millrace.tables.UnreadableTableException;
import dev.millrace.tables.WorkbookHead;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// A file's preview in the web console. `of` chooses the kind of preview. `Lines`, `Table` and
/// `Sheet` hold the beginning of the file's content, while the other kinds only tell the page how
/// to present the file.
public sealed interface Preview {
  long MAX_IMAGE_BYTES = 20 * ByteUnits.MIB;
  int MAX_COLUMNS = 50;
  int MAX_LINK_BYTES = 4096;

  /// How many bytes are read to detect a table's format. A SQL query reads the same amount.
  int TABLE_HEAD_BYTES = 1 << 20;

  /// Returns false if this preview holds only part of the file's text, rows or columns.
  default boolean whole() {
    return true;
  }

  default boolean isText() {
    return this instanceof Lines || this instanceof Table || this instanceof Undecoded;
  }

  record Lines(String text, boolean whole) implements Preview {}

  /// A table whose first row is its header.
  ///
  /// @param title the lines above the header
  record Table(List<String> title, List<List<String>> rows, boolean whole) implements Preview {}

  /// A Parquet table, whose first rows are fetched by a query after the page has loaded.
  record Parquet() implements Preview {}

  /// An image that the browser can show as it is.
  record Image() implements Preview {}

  /// An image that the server converts, because it is large or browsers don't support its format or
  /// bit depth.
  record Converted() implements Preview {}

  /// One sheet of a workbook that has several.
  ///
  /// @param names the names of all sheets in the workbook
  /// @param index the sheet's position in `names`
  record Sheet(List<String> names, int index, Preview rows) implements Preview {
    @Override
    public boolean whole() {
      return rows.whole();
    }
  }

  /// A PDF, a sound or a video, which the browser shows or plays itself.
  ///
  /// @param type the media type, such as `application/pdf`
  record Media(String type) implements Preview {}

  /// No preview is available, because the file is empty, binary or too large.
  record None() implements Preview {}

  /// A symbolic link, which is described instead of being previewed.
  record Link(String target) implements Preview {}

  /// A file that is not valid in its encoding.
  ///
  /// @param cause such as `line 3 is not UTF-8 text`
  /// @param choices the encodings to suggest; empty if the user can't choose one
  record Undecoded(String cause, List<FormatQuestion.Choice> choices) implements Preview {
    static Undecoded of(InvalidTextException failure) {
      return new Undecoded(
          String.valueOf(failure.getMessage()),
          failure.question().map(FormatQuestion::choices).orElse(List.of()));
    }
  }

  /// A file whose bytes could not be read.
  record Unreadable() implements Preview {}

  /// Builds a preview from about the first `maxBytes` of a text file, showing at most `maxLines`
  /// lines or rows.
  static Preview of(Files files, ObjectInfo file, int maxBytes, int maxLines) {
    return of(files, file, maxBytes, maxLines, /* sheet= */ 0, /* encoding= */ Optional.empty());
  }

  /// Builds a preview, showing the sheet with the given index if the file is a workbook.
  ///
  /// @param encoding the encoding that the user has chosen for a text file
  static Preview of(
      Files files,
      ObjectInfo file,
      int maxBytes,
      int maxLines,
      int sheet,
      Optional<String> encoding) {
    FileType type = FileType.of(file.key());
    if (file.file().link()) {
      return new Link(
          file.sizeBytes() == 0
              ? ""
              : Text.printable(
                  new String(head(files, file, MAX_LINK_BYTES), UTF_8), MAX_LINK_BYTES));
    }
    if (file.sizeBytes() == 0) {
      return new None();
    }
    // The server converts an image if browsers can't show its format (it then has no media type),
    // if it is too large to send, or if it is a 16-bit PNG, which can look almost black.
    if (converts(file.key())
        && (type.mediaType().isEmpty()
            || file.sizeBytes() > MAX_IMAGE_BYTES
            || is16BitPng(files, file))) {
      return new Converted();
    }
    if (type.mediaType().isPresent()) {
      String media = type.mediaType().get();
      if (!media.startsWith("image/")) {
        return new Media(media);
      }
      return file.sizeBytes() <= MAX_IMAGE_BYTES ? new Image() : new None();
    }
    if (type.equals(FileType.PARQUET)) {
      return new Parquet();
    }
    if (type.equals(FileType.WORKBOOK)) {
      return workbook(files, file, sheet, maxLines);
    }
    // Treat anything else as text. For a table, such as a CSV file, more bytes are read to detect
    // its format, but the preview still covers only the first `maxBytes`.
    boolean isTable = type.equals(FileType.TABLE);
    byte[] head = head(files, file, isTable ? TABLE_HEAD_BYTES : maxBytes);
    try {
      return text(file, head, encoding, maxBytes, maxLines);
    } catch (InvalidTextException e) {
      return Undecoded.of(e);
    }
  }

  private static Preview text(
      ObjectInfo file, byte[] head, Optional<String> encoding, int maxBytes, int maxLines) {
    String text =
        StoredText.decode(file, Arrays.copyOf(head, Math.min(head.length, maxBytes)), encoding)
            .orElse("");
    if (text.isEmpty()) {
      return new None();
    }
    boolean whole = file.sizeBytes() <= maxBytes;
    // Drop the last line, which the byte limit may have cut short.
    if (!whole && text.contains("\n")) {
      text = text.substring(0, text.lastIndexOf('\n') + 1);
    }
    Preview lines = lines(text, whole, maxLines);
    if (!FileType.of(file.key()).equals(FileType.TABLE)) {
      return lines;
    }
    // `head` may end within a character, so the table is read from the decoded text.
    byte[] decoded =
        TextFile.decode(head, encoding, head.length >= file.sizeBytes()).getBytes(UTF_8);
    return table(
            Source.of(file.key().value(), decoded),
            text.lines().count(),
            text.length(),
            whole,
            maxLines)
        .orElse(lines);
  }

  /// Whether a file is a PNG with 16 bits for each sample. Browsers show only the upper 8, so the
  /// image from a 12-bit camera would be almost black.
  private static boolean is16BitPng(Files files, ObjectInfo file) {
    if (!FileType.of(file.key()).mediaType().equals(Optional.of("image/png"))) {
      return false;
    }
    // A PNG file starts with the byte 0x89 and "PNG", and has its bit depth at offset 24.
    int depthOffset = 24;
    byte[] header = head(files, file, depthOffset + 1);
    return header.length > depthOffset && header[1] == 'P' && header[depthOffset] == Short.SIZE;
  }

  static byte[] head(Files files, ObjectInfo file, int maxBytes) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    files.get(file.ref(), new ByteRange.Between(0, maxBytes - 1L), bytes);
    return bytes.toByteArray();
  }

  private static Preview workbook(Files files, ObjectInfo file, int index, int maxRows) {
    if (file.sizeBytes() > WorkbookHead.MAX_BYTES) {
      return new None();
    }
    // Read one row and one column more than are shown, so that `clipped` can tell whether anything
    // is left out.
    return WorkbookHead.read(
            () -> head(files, file, WorkbookHead.MAX_BYTES), index, maxRows + 1, MAX_COLUMNS + 1)
        .map(head -> {
          Preview rows = clipped(/* title= */ List.of(), head.rows(), /* whole= */ true, maxRows);
          return head.sheets().size() == 1 ? rows : new Sheet(head.sheets(), index, rows);
        })
        .orElseGet(None::new);
  }

  private static Preview lines(String text, boolean whole, int maxLines) {
    return new Lines(
        text.lines().limit(maxLines).collect(Collectors.joining("\n")),
        whole && text.lines().count() <= maxLines);
  }

  /// Parses the first lines of a file as a table. Returns empty if they don't contain one.
  ///
  /// @param file the bytes that were read to detect the format, which can be far more than the
  ///   preview shows
  /// @param lines the number of lines in the previewed text. Later rows are left out
  /// @param cellChars the length at which a cell is truncated. The caller passes the length of the
  ///   previewed text, because a cell in `file` can be far longer than that
  /// @param whole whether the previewed text is the entire file
  private static Optional<Preview> table(
      Source file, long lines, int cellChars, boolean whole, int maxRows) {
    TableHead head;
    try {
      head = TableHead.of(file, Dialect.UNKNOWN, () -> {});
    } catch (IOException | UnreadableTableException | AmbiguousFileException _) {
      return Optional.empty();
    }
    // `head.first()` is the first row after any title lines, and `number()` is a row's line number.
    // Give up if the title alone fills the preview.
    int first = head.rows().indexOf(head.first());
    if (head.first().number() > lines || first >= maxRows) {
      return Optional.empty();
    }
    List<List<String>> rows = new ArrayList<>();
    // A `Table` always starts with a header, so a file without one gets a blank header.
    if (head.beginsWithData()) {
      rows.add(Collections.nCopies(head.first().cells().size(), ""));
    }
    head.rows().stream()
        .skip(first)
        .takeWhile(row -> row.number() <= lines)
        .map(row ->
            row.cells().stream()
                .map(it -> it.substring(0, Math.min(it.length(), cellChars)))
                .toList())
        .forEach(rows::add);
    List<String> title = head.rows().stream().limit(first).map(Rows.Line::text).toList();
    return Optional.of(clipped(title, rows, whole, maxRows));
  }

  /// Builds a table of at most `maxRows` rows and `MAX_COLUMNS` columns.
  ///
  /// @param whole whether `rows` was parsed from the entire file
  private static Preview clipped(
      List<String> title, List<List<String>> rows, boolean whole, int maxRows) {
    if (rows.isEmpty()) {
      return new None();
    }
    boolean fits = rows.size() <= maxRows && rows.stream().allMatch(r -> r.size() <= MAX_COLUMNS);
    return new Table(
        title,
        rows.stream().limit(maxRows).map(row -> row.stream().limit(MAX_COLUMNS).toList()).toList(),
        whole && fits);
  }

  /// Returns whether the key's extension is that of an image format that the server can decode.
  public static boolean converts(ObjectKey key) {
    return converts(key.value());
  }

  /// Whether a file with this name can be converted to a preview image.
  public static boolean converts(String name) {
    return name.matches("(?is).*\\.(?:png|jpe?g|gif|bmp|tiff?)");
  }
}
