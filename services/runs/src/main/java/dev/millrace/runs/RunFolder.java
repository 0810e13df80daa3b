package dev.millrace.runs;

import static java.util.stream.Collectors.collectingAndThen;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import dev.millrace.client.operation.WorkflowOperations.WorkFolder;
import dev.millrace.model.KeyHistory;
import dev.millrace.model.KeyScope;
import dev.millrace.model.ObjectKey;
import dev.millrace.records.UncheckedVersionLookup;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The folder in which some runs have worked, read without permission checks. Its files are listed
/// page by page on each use, because there can be millions. Not thread-safe.
///
/// @param runs all recorded runs in exactly this folder
record RunFolder(
    KeyScope scope,
    List<StoredRun> runs,
    List<WorkFolder> workFolders,
    Map<String, List<WorkFolder>> workFoldersByAccount,
    UncheckedVersionLookup versions,
    Authorship authorship) {

  static RunFolder read(RunDirectory directory, KeyScope scope) {
    List<StoredRun> runs = directory.runs().all().filter(it -> it.folder().equals(scope)).toList();
    List<WorkFolder> workFolders = workFoldersOf(runs);
    Map<String, List<WorkFolder>> byAccount =
        runs.stream()
            .collect(
                groupingBy(
                    StoredRun::account, collectingAndThen(toList(), RunFolder::workFoldersOf)));
    UncheckedVersionLookup versions = directory.runs().records().versions();
    var authorship =
        new Authorship(
            directory, runs, versions.list(scope, /* allVersions= */ true, Optional.empty()));
    return new RunFolder(scope, runs, workFolders, byAccount, versions, authorship);
  }

  private static List<WorkFolder> workFoldersOf(List<StoredRun> runs) {
    return runs.stream().flatMap(run -> run.progress().workFolders().stream()).distinct().toList();
  }

  /// The histories of all keys, in order.
  Stream<KeyHistory> histories() {
    return versions.histories(scope, Optional.empty());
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
