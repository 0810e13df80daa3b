package dev.millrace.runs;

import static java.util.stream.Collectors.collectingAndThen;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.operation.WorkflowOperations.WorkFolder;
import dev.millrace.model.KeyHistory;
import dev.millrace.model.KeyScope;
import dev.millrace.model.Listed;
import dev.millrace.model.ObjectKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// A snapshot of the folder in which some runs have worked, read without permission checks. Not
/// thread-safe.
///
/// @param runs all recorded runs in exactly this folder
/// @param histories in order of their keys: those of the links, of the files in work folders, and
///   of all files that have changed since the first run began
record RunFolder(
    KeyScope scope,
    List<StoredRun> runs,
    List<WorkFolder> workFolders,
    Map<String, List<WorkFolder>> workFoldersByAccount,
    List<KeyHistory> histories,
    Authorship authorship) {
  private static final int MAX_KEYS = 500_000;

  static RunFolder read(RunDirectory directory, KeyScope scope) {
    List<StoredRun> runs = directory.runs().all().filter(it -> it.folder().equals(scope)).toList();
    List<WorkFolder> workFolders = workFoldersOf(runs);
    Map<String, List<WorkFolder>> byAccount =
        runs.stream()
            .collect(
                groupingBy(
                    StoredRun::account, collectingAndThen(toList(), RunFolder::workFoldersOf)));
    long sinceMillis = runs.stream().mapToLong(StoredRun::startedMillis).min().orElse(0);
    List<KeyHistory> histories =
        directory
            .runs()
            .records()
            .versions()
            .histories(scope, Optional.empty())
            .filter(it ->
                it.newest().storedMillis() >= sinceMillis
                    || it.newest().file().link()
                    || isIntermediate(scope, workFolders, it.key().value()))
            .limit(MAX_KEYS + 1L)
            .toList();
    if (histories.size() > MAX_KEYS) {
      throw new MillraceException(
          ErrorCode.TOO_LARGE,
          "%s: more than %s files have changed in it since its first run: use a folder for each pipeline"
              .formatted(Text.printable(scope.toString()), MAX_KEYS));
    }
    var authorship =
        new Authorship(directory, runs, histories.stream().flatMap(it -> it.entries().stream()));
    return new RunFolder(scope, runs, workFolders, byAccount, histories, authorship);
  }

  private static List<WorkFolder> workFoldersOf(List<StoredRun> runs) {
    return runs.stream().flatMap(run -> run.progress().workFolders().stream()).distinct().toList();
  }

  /// The current versions, including links and folder markers.
  Stream<Listed> current() {
    return histories.stream().map(KeyHistory::newest).filter(it -> !it.deleteMarker());
  }

  /// Whether a key is that of an intermediate file, in a work folder of any of the runs.
  boolean isIntermediate(String key) {
    return isIntermediate(scope, workFolders, key);
  }

  /// Whether a file that `author` created is in a work folder of the same account's runs. One
  /// person's `--work-dir` must not turn a colleague's results into intermediate files.
  boolean isIntermediateFor(StoredRun author, String key) {
    return isIntermediate(
        scope, workFoldersByAccount.getOrDefault(author.account(), List.of()), key);
  }

  static boolean isIntermediate(KeyScope scope, List<WorkFolder> folders, String key) {
    return key.startsWith(scope.path())
        && folders.stream().anyMatch(it -> it.contains(key.substring(scope.path().length())));
  }

  String relative(ObjectKey key) {
    return key.value().substring(scope.path().length());
  }
}
