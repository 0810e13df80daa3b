package dev.millrace.runs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Digests;
import dev.millrace.base.Text;
import dev.millrace.client.operation.WorkflowOperations.CleanupPlan;
import dev.millrace.client.operation.WorkflowOperations.FileTotal;
import dev.millrace.client.operation.WorkflowOperations.Layout;
import dev.millrace.model.BucketName;
import dev.millrace.model.KeyHistory;
import dev.millrace.model.KeyScope;
import dev.millrace.model.Listed;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.records.UncheckedVersionLookup;
import dev.millrace.sharing.FileLinks;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Decides which versions a cleanup deletes. It changes nothing. One instance serves one request.
///
/// - A file in a work folder is deleted with its history, if runs created all its versions.
/// - Elsewhere, only a *temporary output* is deleted: a file that one run both created and deleted.
///   For example, with the history `c (run 2), marker (run 2), b (run 1), marker (run 1), a (run
///   1)`, only `a` and its marker go. Run 2 deleted `b`, which was a result of run 1.
///
/// Whatever a remaining symbolic link or a share link leads to is kept. See decision 281.
final class CleanupPlanner {
  private static final int EXAMPLES = 5;

  /// Some versions and delete markers of one key, newest first.
  ///
  /// @param current the key's newest entry
  record Removal(Listed current, List<Listed> entries) {
    String key() {
      return current.key().value();
    }

    /// Versions that differ only in their attributes count once, as they do for quotas.
    long sizeBytes() {
      return entries.stream()
          .collect(Collectors.toMap(Listed::etag, Listed::sizeBytes, Math::max))
          .values()
          .stream()
          .mapToLong(Long::longValue)
          .sum();
    }

    boolean isFile() {
      return !key().endsWith("/");
    }
  }

  private final RunService.Parts parts;
  private final UncheckedVersionLookup versions;
  private final RunFolder folder;
  private final BucketName bucket;
  private final Predicate<StoredRun> selected;
  private final boolean mayHaveLocks;

  private final NavigableMap<String, Removal> work = new TreeMap<>();
  private final NavigableMap<String, Removal> deleted = new TreeMap<>();
  private final List<Removal> linked = new ArrayList<>();
  private final List<Removal> others = new ArrayList<>();
  private final List<Removal> ofOtherRuns = new ArrayList<>();

  /// @param selected chooses the runs whose files are deleted
  /// @param estimate whether to skip the search for symbolic links in the rest of the bucket
  CleanupPlanner(
      RunService.Parts parts, RunFolder folder, Predicate<StoredRun> selected, boolean estimate) {
    this.parts = parts;
    this.versions = new UncheckedVersionLookup(parts.catalog());
    this.folder = folder;
    this.bucket = folder.scope().bucket();
    this.selected = selected;
    this.mayHaveLocks =
        parts.catalog().query(new CatalogQuery.GetBucket(bucket)).settings().objectLock();
    for (KeyHistory history : folder.histories()) {
      if (folder.isIntermediate(history.key().value())) {
        addWorkFile(history);
      } else {
        addTemporaryOutputs(history);
      }
    }
    if (!removals().isEmpty()) {
      keepLinkTargets(estimate);
    }
  }

  private void addWorkFile(KeyHistory history) {
    var removal = new Removal(history.newest(), history.entries());
    List<Optional<StoredRun>> authors =
        history.entries().stream()
            .filter(it -> !it.deleteMarker())
            .map(folder.authorship()::of)
            .map(author -> author.filter(run -> folder.isIntermediateFor(run, removal.key())))
            .toList();
    if (authors.isEmpty() || authors.contains(Optional.empty()) || isLocked(history.entries())) {
      others.add(removal);
    } else if (authors.stream().flatMap(Optional::stream).allMatch(selected)) {
      work.put(removal.key(), removal);
    } else {
      ofOtherRuns.add(removal);
    }
  }

  private void addTemporaryOutputs(KeyHistory history) {
    List<Listed> entries = history.entries();
    List<Listed> ofSelected = new ArrayList<>();
    List<Listed> ofOthers = new ArrayList<>();
    // A deleted file is a marker and the versions between it and the next older marker.
    for (int start = 0, end = 1; end <= entries.size(); end++) {
      if (end < entries.size() && !entries.get(end).deleteMarker()) {
        continue;
      }
      List<Listed> file = entries.subList(start, end);
      start = end;
      Optional<StoredRun> run = folder.authorship().of(file.getFirst());
      if (file.getFirst().deleteMarker()
          && run.isPresent()
          && file.stream().allMatch(it -> folder.authorship().of(it).equals(run))
          && !isLocked(file)) {
        (selected.test(run.get()) ? ofSelected : ofOthers).addAll(file);
      }
    }
    if (!ofSelected.isEmpty()) {
      deleted.put(history.key().value(), new Removal(history.newest(), ofSelected));
    }
    if (!ofOthers.isEmpty()) {
      ofOtherRuns.add(new Removal(history.newest(), ofOthers));
    }
  }

  private boolean isLocked(List<Listed> entries) {
    return mayHaveLocks
        && entries.stream()
            .flatMap(it -> versions.find(it.in(bucket)).stream())
            .map(it -> it.stored().details().lock())
            .anyMatch(
                it -> it.holds(parts.clock().earliestMillis(), /* bypassGovernance= */ false));
  }

  /// Keeps what share links and the remaining symbolic links need. A kept file may itself be a
  /// link, whose target is then kept too.
  private void keepLinkTargets(boolean estimate) {
    Stream<Listed> elsewhere =
        estimate || folder.scope().path().isEmpty()
            ? Stream.empty()
            : versions
                .currentVersions(new KeyScope(bucket, ""))
                .filter(it -> !it.key().value().startsWith(folder.scope().path()));
    var resolver =
        new LinkResolver(
            parts.engine().files(), folder, Stream.concat(folder.current(), elsewhere));
    Deque<String> links = new ArrayDeque<>();
    resolver.linkKeys().stream().filter(key -> !work.containsKey(key)).forEach(links::add);
    for (FileLinks.FileLink share :
        new FileLinks(parts.catalog()).within(List.of(folder.scope()))) {
      keep(share.scope().path().replaceFirst("/$", ""), links);
    }
    while (!links.isEmpty()) {
      LinkResolver.Resolution path = resolver.resolve(links.remove());
      path.links().forEach(key -> keep(key, links));
      path.end().ifPresent(key -> keep(key, links));
      if (path.end().isEmpty() && !path.links().isEmpty()) {
        // The link may have been made in another mount, whose place is unknown. Keep every file
        // whose path is an ending of the target.
        String target = resolver.target(path.links().getLast()).replaceFirst("/+$", "");
        for (int at = target.indexOf('/'); at >= 0; at = target.indexOf('/', at + 1)) {
          keep(folder.scope().path() + target.substring(at + 1), links);
        }
      }
    }
  }

  /// Keeps a file, even a deleted one, or the contents of a work folder. A link to the whole of the
  /// run's folder, or to a folder above the work folder, doesn't count as needing the intermediate
  /// files.
  ///
  /// @param links receives the kept files that are links
  private void keep(String key, Deque<String> links) {
    Optional.ofNullable(deleted.remove(key)).ifPresent(linked::add);
    String prefix = key + "/";
    boolean inWorkFolder =
        folder.isIntermediate(prefix)
            || folder.workFolders().stream()
                // A run folder of miniwdl holds the results too, and its link `_LAST` leads there.
                .filter(it -> it.layout() != Layout.MINIWDL)
                .anyMatch(it ->
                    !it.path().isEmpty() && prefix.startsWith(folder.scope().path() + it.path()));
    List<String> keys = new ArrayList<>(List.of(key));
    if (inWorkFolder) {
      // `0` is the character after `/`.
      keys.addAll(work.subMap(prefix, key + "0").keySet());
    }
    for (String each : keys) {
      Removal kept = work.remove(each);
      if (kept != null) {
        linked.add(kept);
        if (kept.current().file().link()) {
          links.add(each);
        }
      }
    }
  }

  /// What to delete.
  List<Removal> removals() {
    return Stream.concat(work.values().stream(), deleted.values().stream()).toList();
  }

  CleanupPlan plan(Optional<String> refusal) {
    return new CleanupPlan(
        total(work.values()),
        total(deleted.values()),
        total(linked),
        total(others),
        total(ofOtherRuns),
        refusal,
        token(removals()));
  }

  /// Counts some files, and names the largest.
  FileTotal total(Collection<Removal> removals) {
    List<Map.Entry<Removal, Long>> files =
        removals.stream()
            .filter(Removal::isFile)
            .map(it -> Map.entry(it, it.sizeBytes()))
            .sorted(Map.Entry.<Removal, Long>comparingByValue().reversed())
            .toList();
    return new FileTotal(
        files.size(),
        files.stream().mapToLong(Map.Entry::getValue).sum(),
        files.stream()
            .limit(EXAMPLES)
            .map(it -> folder.relative(it.getKey().current().key()))
            .toList());
  }

  /// A digest of the versions to delete.
  static String token(List<Removal> removals) {
    MessageDigest digest = Digests.sha256();
    removals.stream()
        .flatMap(it -> it.entries().stream())
        .forEach(it -> digest.update((it.version() + "" + it.key() + "\0").getBytes(UTF_8)));
    return Text.hex(digest.digest());
  }
}
