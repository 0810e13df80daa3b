package dev.millrace.sql.job;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toSet;

import dev.millrace.base.Text;
import dev.millrace.model.KeyPaths;
import dev.millrace.sql.Answers;
import dev.millrace.sql.StoredName;
import dev.millrace.tables.Source;
import dev.millrace.tables.UnreadableTableException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Decides which files belong to a table that a SQL query specifies as a folder or pattern. Files
/// such as READMEs and temporary files are left out, with a note to the user. Marker files such as
/// `_SUCCESS` are left out silently.
///
/// If it is unclear whether a file belongs, this class throws an [UnreadableTableException] that
/// asks the user to decide. The user then reruns the query with `--answer`, choosing `file=skip` or
/// `file=keep`.
///
/// @param name the folder or pattern, as the query specifies it
/// @param answers the user's `--answer` options
/// @param notes receives the notes for the user
record TableFiles(StoredName name, Answers answers, Consumer<String> notes) {
  /// Matches the marker files that Spark, Hadoop and desktop systems leave next to a table's files.
  private static final Pattern MARKER =
      Pattern.compile(
          "(?s).*/(?:|_SUCCESS|_(?:common_)?metadata|_(?:started|committed)_\\w+|\\.DS_Store|\\._[^/]*|\\.[^/]*\\.crc)");

  /// Matches the names of files that accompany data, such as READMEs, pictures and scripts.
  private static final Pattern DOCUMENT =
      Pattern.compile(
          "(?is)(?:readme|licen[cs]e|changelog)(?:[-_ ][^.]*)?(?:\\.txt)?"
              + "|.*\\.(?:md|rst|pdf|docx?|odt|rtf|html?|png|jpe?g|gif|svg|py|r|rmd|ipynb|sh|sql)");

  /// Matches the transaction logs of Iceberg, Hudi and Spark streaming, which determine a table's
  /// current files. Millrace can't read these logs, and so can't tell which files are obsolete.
  private static final Pattern UNSUPPORTED_LOG =
      Pattern.compile(
          "(?s).*/(?:metadata/[^/]*\\.metadata\\.json|\\.hoodie/.*|_spark_metadata/.*)");

  /// Returns the files that contain the table's rows. There is at least one, unless the table is an
  /// empty Delta table.
  ///
  /// @param found all files that match the table's folder or pattern
  /// @throws UnreadableTableException if there are no such files, or if it can't be determined
  ///   which files are current
  List<Source> dataFiles(List<Source> found, DeltaLog delta) throws IOException {
    List<Source> files = new ArrayList<>(found);
    leaveOut(files, file -> isAnswered(file.name(), "skip"), "you chose to skip it");
    // Look for transaction logs: a Delta Lake log selects the table's current files, and any other
    // kind of log is an error. This step is skipped if the query names a single file, or asks for
    // the log files themselves.
    if ((found.size() > 1 || !name.keys().single())
        && !name.text().matches("(?s).*/(?:_delta_log|metadata)/[^/]*")) {
      files = new ArrayList<>(delta.currentFiles(files));
      if (files.isEmpty() && delta.hasSchema()) {
        return files;
      }
      for (Source file : files) {
        if (UNSUPPORTED_LOG.matcher(file.name()).matches()) {
          throw DeltaLog.unreadable(file.name(), "it is part of a table's transaction log");
        }
      }
    }
    files.removeIf(file -> MARKER.matcher(file.name()).matches());
    List<String> temporary =
        leaveOut(
            files,
            file -> name.matchesTemporaryFile(file.name()),
            "the name is hidden or temporary");
    leaveOut(files, file -> file.sizeBytes() == 0, "it is empty");
    // Documents such as READMEs are left out only if some other file remains.
    if (!files.stream().allMatch(this::isDocument)) {
      leaveOut(files, this::isDocument, "it is not a table");
    }
    if (files.isEmpty()) {
      throw temporary.isEmpty()
          ? new UnreadableTableException(name.text(), "it is empty", "export it again")
          : new UnreadableTableException(
              temporary.getFirst(), "its name is hidden or temporary", "name it in full");
    }
    return files;
  }

  private boolean isDocument(Source file) {
    return DOCUMENT.matcher(KeyPaths.name(file.name())).matches()
        && !isAnswered(file.name(), "keep");
  }

  /// Whether the user answered `file=VALUE` for the file with this label (its name in the query).
  boolean isAnswered(String label, String value) {
    return answers.answerFor(Answers.Question.FILE, label).equals(Optional.of(value));
  }

  /// Removes the matching files from `files`, adds a note that says why, and returns their names.
  private List<String> leaveOut(List<Source> files, Predicate<Source> which, String why) {
    List<String> labels = files.stream().filter(which).map(Source::name).toList();
    files.removeIf(which);
    leftOutNote(labels, why).ifPresent(notes);
    return labels;
  }

  static Optional<String> leftOutNote(Collection<String> labels, String why) {
    return labels.isEmpty()
        ? Optional.empty()
        : Optional.of(Text.abridged(labels, 1) + ": left out, because " + why);
  }

  /// Asks the user about any file that appears to belong to a different table. Each file's columns
  /// are compared with the most common set of columns among the files. The file belongs to the
  /// table if the two sets share more than half of the smaller set. For example, next to files with
  /// `a, b, c, d`, a file with `a, b, x` belongs, but a file with `a, x, y` is questioned.
  ///
  /// @param columns the column names of each file, keyed by its label (its name in the query)
  void requireSimilarColumns(Map<String, ? extends Collection<String>> columns) {
    Map<String, Set<String>> columnSets = new LinkedHashMap<>();
    columns.forEach((label, names) ->
        columnSets.put(
            label, names.stream().map(it -> it.toLowerCase(Locale.ROOT)).collect(toSet())));
    columnSets.values().removeIf(Set::isEmpty);
    Map<Set<String>, Long> counts =
        columnSets.values().stream().collect(groupingBy(it -> it, counting()));
    // Find a file with the most common set of columns, preferring the larger set in a tie. Then
    // compare each file with that one.
    columnSets.entrySet().stream()
        .max(
            Comparator.comparing(
                    (Map.Entry<String, Set<String>> it) -> counts.getOrDefault(it.getValue(), 0L))
                .thenComparingInt(it -> it.getValue().size()))
        .ifPresent(mostCommon ->
            columnSets.forEach((label, names) -> {
              long common = names.stream().filter(mostCommon.getValue()::contains).count();
              if (common * 2 <= Math.min(names.size(), mostCommon.getValue().size())
                  && !isAnswered(label, "keep")) {
                throw new UnreadableTableException(
                    label,
                    "its columns differ from those of "
                        + mostCommon.getKey()
                        + ", so it may be a different table",
                    "select files with a pattern, or %s or file=keep (combine all files)"
                        .formatted(Answers.skipAdvice(label)));
              }
            }));
  }

  /// Asks the user about any file that may be a copy of another, since its rows would be counted
  /// twice.
  void requireNoCopies(List<Source> files) {
    LikelyCopies.find(files)
        .forEach((copy, original) -> {
          if (!isAnswered(copy, "keep")) {
            throw new UnreadableTableException(
                copy,
                "it may be a copy of " + original + ", whose rows would count twice",
                "select files with a pattern, or %s or file=keep (combine all files)"
                    .formatted(Answers.skipAdvice(copy)));
          }
        });
  }
}
