package dev.millrace.service.move;

import dev.millrace.analysis.report.Report;
import dev.millrace.client.operation.MoveOperations.Renamed;
import dev.millrace.model.AnalysisResults;
import dev.millrace.model.KeyScope;
import dev.millrace.model.Listed;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.catalog.ObjectCommand;
import dev.millrace.records.Versions;
import dev.millrace.records.move.Move;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// A key that a rename covers, with its history.
///
/// @param history newest first
record SourceKey(Renamed rename, List<Listed> history) {
  /// Lookups that are sent at the same time share a round of the catalog.
  private static final int AT_ONCE = 32;

  /// The keys of a rename that follow a key. The stream reads one page at a time. Of an overlong
  /// history it keeps just enough to show that.
  static Stream<SourceKey> of(Versions versions, Renamed rename, Optional<String> after) {
    Iterator<Listed> rest = versions.list(rename.from(), true, after).iterator();
    Deque<Listed> ahead = new ArrayDeque<>();
    Supplier<List<Listed>> next =
        () -> {
          List<Listed> history = new ArrayList<>();
          while (!ahead.isEmpty() || rest.hasNext()) {
            Listed entry = ahead.isEmpty() ? rest.next() : ahead.pop();
            if (!history.isEmpty() && !entry.key().equals(history.getFirst().key())) {
              ahead.push(entry);
              break;
            }
            if (history.size() <= ObjectCommand.Move.VERSIONS) {
              history.add(entry);
            }
          }
          return history;
        };
    return Stream.iterate(next.get(), history -> !history.isEmpty(), _ -> next.get())
        .map(history -> new SourceKey(rename, history));
  }

  /// The current file at the new name of each key. Keys of deleted files replace none.
  static List<Optional<Listed>> occupants(Versions versions, List<SourceKey> keys) {
    return keys.stream()
        .gather(Gatherers.mapConcurrent(AT_ONCE, key -> key.occupant(versions)))
        .toList();
  }

  /// The new names at which a deleted file and another file would get one history.
  static List<KeyScope> joins(Versions versions, List<SourceKey> keys) {
    return keys.stream()
        .gather(Gatherers.mapConcurrent(AT_ONCE, key -> key.join(versions)))
        .flatMap(Optional::stream)
        .toList();
  }

  /// The keys that stay where they are because they or their destinations changed after the
  /// preview.
  static Set<SourceKey> changed(Versions versions, Move move, List<SourceKey> keys) {
    if (move.cutoff().isEmpty()) {
      return Set.of();
    }
    return keys.stream()
        .gather(
            Gatherers.mapConcurrent(
                AT_ONCE,
                key -> Optional.of(key).filter(it -> move.changed(versions, it.from(), it.to()))))
        .flatMap(Optional::stream)
        .collect(Collectors.toSet());
  }

  private Optional<KeyScope> join(Versions versions) {
    return Optional.of(to())
        .filter(to -> !to.folder() && occupant(versions).isEmpty())
        .filter(to -> versions.list(to, true, Optional.empty()).anyMatch(it -> !it.deleteMarker()));
  }

  private Optional<Listed> occupant(Versions versions) {
    KeyScope to = to();
    return live()
        ? versions.current(to).limit(1).filter(it -> it.key().value().equals(to.path())).findFirst()
        : Optional.empty();
  }

  Listed newest() {
    return history.getFirst();
  }

  boolean live() {
    return !newest().deleteMarker();
  }

  /// Whether the key counts as a file for a person.
  boolean isFile() {
    return live() && !newest().folderMarker();
  }

  /// Whether moving the key would replace a file. Two markers of one folder are not a conflict.
  boolean conflictsWith(Optional<Listed> occupant) {
    return occupant.isPresent() && !(occupant.get().folderMarker() && newest().folderMarker());
  }

  /// Whether the key is a part of an analysis whose report has a conflict. It must then stay too,
  /// or it would become a part of the other analysis.
  boolean belongsToSkippedReport(Versions versions) {
    String path = from().path();
    String folder = AnalysisResults.folderOf(path);
    if (!AnalysisResults.mayHave(path.substring(folder.length()))) {
      return false;
    }
    var report = new KeyScope(from().bucket(), folder + Report.FILE);
    return rename.from().covers(report)
        && Stream.of(report, report.moved(rename.from(), rename.to()))
            .map(it -> versions.find(ObjectRef.current(it.bucket(), new ObjectKey(it.path()))))
            .allMatch(it -> it.flatMap(found -> found.stored().producer()).isPresent());
  }

  KeyScope from() {
    return KeyScope.of(rename.from().bucket(), newest().key());
  }

  /// Returns the new name. Fails with INVALID_KEY when the name would be too long. The marker of a
  /// folder that becomes the top of a bucket gets the empty path.
  KeyScope to() {
    return from().moved(rename.from(), rename.to());
  }
}
