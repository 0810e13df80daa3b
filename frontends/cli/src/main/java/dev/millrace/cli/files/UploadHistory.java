package dev.millrace.cli.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Digests;
import dev.millrace.base.PrivateFile;
import dev.millrace.base.Text;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.local.LocalErrors;
import dev.millrace.local.LocalFile;
import dev.millrace.local.PathNames;
import dev.millrace.model.Listed;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/// Remembers which files `sync --watch` (the *watcher*) has uploaded. It is saved in the local data
/// directory, so that it survives restarts. Not thread-safe.
///
/// The history file is a log of tab-separated lines, in which a later line overrides an earlier
/// one. It is rewritten when most of its lines are obsolete. A line that is lost or damaged costs
/// little: the local file that it described is simply compared with its stored copy again.
final class UploadHistory {
  private static final String HEADER = "millrace watch 1\n";
  private static final int NAME_LENGTH = 16;
  private static final int MIN_OBSOLETE_LINES = 1000;

  /// Entries of files that no longer exist are kept up to this number, in case the files return.
  private static final int MAX_GONE_FILES = 100_000;

  enum Stage {
    /// An upload has begun, and may or may not have succeeded. The entry's ETag is that of the
    /// previous upload.
    SENDING,
    STORED,
    /// The file was stored, and has since disappeared from the folder.
    GONE
  }

  /// A local file as it was when it was stored.
  ///
  /// @param changeNanos the file's change time (`ctime`)
  /// @param etag the ETag (content hash) of the uploaded version
  /// @param remainingChecks how many more times the watcher will read the file after its upload, to
  ///   verify that the content hasn't changed
  /// @param drive the drive that held the file, as [dev.millrace.local.Drives] identifies it
  record Entry(
      Stage stage,
      long sizeBytes,
      Instant modified,
      long changeNanos,
      String etag,
      int remainingChecks,
      String drive) {
    /// Whether the upload finished, and the file still has the same size and modification time.
    boolean matchesLocalFile(LocalFile file) {
      return stage != Stage.SENDING
          && sizeBytes == file.sizeBytes()
          && modified.equals(file.modified().toInstant());
    }

    /// Whether a stored version has the content that the watcher uploaded. Normally the ETags must
    /// be equal. In the `SENDING` stage the new upload's ETag isn't known yet, so a version with
    /// the same size and modification time also matches.
    boolean matchesUpload(Listed stored) {
      return etag.equals(stored.etag())
          || (stage == Stage.SENDING
              && sizeBytes == stored.sizeBytes()
              && stored.file().modified().equals(Optional.of(modified)));
    }

    Entry with(Stage newStage, int newChecks) {
      return new Entry(newStage, sizeBytes, modified, changeNanos, etag, newChecks, drive);
    }
  }

  private final Path file;
  private final Map<String, Entry> entries = new LinkedHashMap<>();

  /// Facts about the watched folder as a whole. The key `drive` identifies the folder's drive, so
  /// that the watcher can notice if it is disconnected. The key `bucket` holds the destination
  /// bucket's creation time, which reveals whether the bucket was deleted and created again.
  private final Map<String, String> properties = new TreeMap<>();

  private final StringBuilder unsaved = new StringBuilder();

  /// The number of log lines, both saved and unsaved, including obsolete ones.
  private long lineCount;

  /// Whether the next save may append to the file. If not, it rewrites the file, which may be
  /// missing, end in a partial line, or list entries that have been cleared.
  private boolean appendable;

  /// Loads the history, if there is one. Fails if it exists but can't be read.
  UploadHistory(Path file) {
    this.file = file;
    String text = read(file);
    if (text.startsWith(HEADER)) {
      // Ignore an incomplete last line.
      text.substring(HEADER.length(), text.lastIndexOf('\n') + 1).lines().forEach(this::replay);
      appendable = text.endsWith("\n");
    }
  }

  /// The history file for a folder and its destination.
  static Path location(Path home, Path source, ObjectName target) {
    String pair = PathNames.shown(source.toAbsolutePath().normalize()) + "\n" + target;
    String name = Text.hex(Digests.forAlgorithm("SHA-256").digest(pair.getBytes(UTF_8)));
    return home.resolve("watch").resolve(name.substring(0, NAME_LENGTH));
  }

  /// The text of a file, which is empty if the file doesn't exist.
  static String read(Path file) {
    try {
      return Files.exists(file) ? new String(Files.readAllBytes(file), UTF_8) : "";
    } catch (IOException e) {
      throw LocalErrors.reading(file, e);
    }
  }

  static void write(Path file, CharSequence text) throws IOException {
    Files.createDirectories(Objects.requireNonNull(file.getParent()));
    PrivateFile.replace(file, text.toString().getBytes(UTF_8));
  }

  static String escape(String text) {
    return text.replace("%", "%25").replace("\t", "%09").replace("\n", "%0A").replace("\r", "%0D");
  }

  private static String unescape(String text) {
    // Protect `+`, which `URLDecoder` would turn into a space.
    return URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
  }

  /// Reverses [#escape], and returns damaged text as it is.
  static String unescapeLeniently(String text) {
    try {
      return unescape(text);
    } catch (IllegalArgumentException _) {
      return text;
    }
  }

  /// Applies one line of the log, which has one of these forms:
  ///
  /// ```text
  /// SET      name  value
  /// REMOVED  path
  /// <stage>  path  size  modifiedSeconds  modifiedNanos  changeNanos  etag  remainingChecks  drive
  /// ```
  private void replay(String line) {
    lineCount++;
    String[] fields = line.split("\t", -1);
    try {
      switch (fields[0]) {
        case "SET" -> properties.put(fields[1], unescape(fields[2]));
        case "REMOVED" -> entries.remove(unescape(fields[1]));
        default ->
            entries.put(
                unescape(fields[1]),
                new Entry(
                    Stage.valueOf(fields[0]),
                    Long.parseLong(fields[2]),
                    Instant.ofEpochSecond(Long.parseLong(fields[3]), Long.parseLong(fields[4])),
                    Long.parseLong(fields[5]),
                    unescape(fields[6]),
                    Integer.parseInt(fields[7]),
                    unescape(fields[8]).intern()));
      }
    } catch (IllegalArgumentException | IndexOutOfBoundsException | DateTimeException _) {
      // A power cut can leave a damaged line.
    }
  }

  Optional<Entry> get(String path) {
    return Optional.ofNullable(entries.get(path));
  }

  Map<String, Entry> entries() {
    return Collections.unmodifiableMap(entries);
  }

  void put(String path, Entry entry) {
    if (!entry.equals(entries.put(path, entry))) {
      log(path, entry);
    }
  }

  void remove(String path) {
    if (entries.remove(path) != null) {
      log("REMOVED", path);
    }
  }

  Optional<String> property(String name) {
    return Optional.ofNullable(properties.get(name));
  }

  void setProperty(String name, String value) {
    if (!value.equals(properties.put(name, value))) {
      log("SET", name, value);
    }
  }

  /// Forgets all files.
  void clear() {
    entries.clear();
    appendable = false;
  }

  private void log(String path, Entry entry) {
    log(
        entry.stage(),
        path,
        entry.sizeBytes(),
        entry.modified().getEpochSecond(),
        entry.modified().get(ChronoField.NANO_OF_SECOND),
        entry.changeNanos(),
        entry.etag(),
        entry.remainingChecks(),
        entry.drive());
  }

  private void log(Object... fields) {
    for (Object field : fields) {
      unsaved.append(escape(field.toString())).append('\t');
    }
    unsaved.setCharAt(unsaved.length() - 1, '\n');
    lineCount++;
  }

  /// Writes the changes since the last call. Returns a problem for the user if that fails.
  Optional<String> save() {
    if (unsaved.isEmpty()) {
      return Optional.empty();
    }
    try {
      // Append until the obsolete lines outnumber the live ones by `MIN_OBSOLETE_LINES`.
      if (appendable && lineCount < 2L * entries.size() + MIN_OBSOLETE_LINES) {
        Files.write(file, unsaved.toString().getBytes(UTF_8), StandardOpenOption.APPEND);
      } else {
        rewrite();
      }
      appendable = true;
      unsaved.setLength(0);
      unsaved.trimToSize();
      return Optional.empty();
    } catch (IOException e) {
      appendable = false;
      return Optional.of(
          LocalErrors.writing(file, e).getMessage()
              + " (uploads continue, but the watcher won't remember them after a restart)");
    }
  }

  /// Replaces the history file with one that has no obsolete lines. If there are more than
  /// `MAX_GONE_FILES` entries of files that are gone, the oldest of them are dropped.
  private void rewrite() throws IOException {
    var gone =
        entries.keySet().stream()
            .filter(path -> get(path).orElseThrow().stage() == Stage.GONE)
            .toList();
    gone.subList(0, Math.max(0, gone.size() - MAX_GONE_FILES)).forEach(entries::remove);
    unsaved.setLength(0);
    lineCount = 0;
    unsaved.append(HEADER);
    properties.forEach((name, value) -> log("SET", name, value));
    entries.forEach(this::log);
    write(file, unsaved);
  }
}
