package dev.millrace.runs;

import dev.millrace.base.Id128;
import dev.millrace.model.BucketName;
import dev.millrace.model.Job;
import dev.millrace.model.JobFiles;
import dev.millrace.model.JobVersions;
import dev.millrace.model.KeyScope;
import dev.millrace.model.Listed;
import dev.millrace.model.VersionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Decides which of some runs created a version or a delete marker. It accepts three kinds of
/// evidence:
///
/// - The run's journal lists the version, because the engine wrote it through its mount.
/// - The version's id is derived from that of a step (see [JobVersions]), which wrote it.
/// - The version has the very timestamp of a step's commit, which reported a change at its path.
///   The files that a step copies or deletes have no derived ids. Only this evidence is lost when
///   the folder is moved, after which such files count as someone else's.
///
/// If the engine only renamed a file or set its time, the new version counts only if a run also
/// created the original. Not thread-safe.
final class Authorship {
  /// Ends a chain of renames that a faulty client has made circular.
  private static final int MAX_RENAMES = 1000;

  private record JournalEntry(StoredRun run, Optional<VersionId> source) {}

  private record Commit(StoredRun run, BucketName bucket, List<String> changed) {
    /// A copy in a work folder doesn't count if the step also changed something outside, because it
    /// may have moved someone's file there.
    boolean includes(Listed version) {
      var key = KeyScope.of(run.folder().bucket(), version.key());
      return changed.stream().anyMatch(path -> new KeyScope(bucket, path).covers(key))
          && (!isIntermediate(key.path()) || changed.stream().allMatch(this::isIntermediate));
    }

    private boolean isIntermediate(String key) {
      return RunFolder.isIntermediate(run.folder(), run.progress().workFolders(), key);
    }
  }

  private final Map<VersionId, JournalEntry> journal = new HashMap<>();
  private final Map<Id128, StoredRun> byStepFamily = new HashMap<>();
  private final Map<Long, List<Commit>> commitsByMillis = new HashMap<>();
  private final Map<VersionId, Listed> known = new HashMap<>();

  /// @param versions the versions among which the originals of renamed files are looked up
  Authorship(RunDirectory directory, List<StoredRun> runs, Stream<Listed> versions) {
    versions.forEach(version -> known.put(version.version(), version));
    for (StoredRun run : runs) {
      directory
          .runs()
          .journal(run)
          .forEach(change -> journal.put(change.version(), new JournalEntry(run, change.source())));
      directory.jobs().of(run).forEach(job -> addStep(run, job));
    }
  }

  private void addStep(StoredRun run, Job job) {
    byStepFamily.put(JobVersions.family(JobVersions.resultVersionId(job.id())), run);
    job.files()
        .flatMap(JobFiles::step)
        .ifPresent(result ->
            commitsByMillis
                .computeIfAbsent(job.endedMillis(), _ -> new ArrayList<>())
                .add(new Commit(run, job.spec().outputBucket(), result.changed())));
  }

  /// The run that created a version's content, or that added a delete marker.
  Optional<StoredRun> of(Listed version) {
    VersionId id = version.version();
    for (int i = 0; i < MAX_RENAMES; i++) {
      Optional<VersionId> source =
          Optional.ofNullable(journal.get(id)).flatMap(JournalEntry::source);
      if (source.isEmpty()) {
        Optional<Listed> original =
            id.equals(version.version())
                ? Optional.of(version)
                : Optional.ofNullable(known.get(id));
        // A journal comes from a client, which must not be able to claim older files.
        long storedMillis = original.orElse(version).storedMillis();
        return creator(id)
            .or(() -> original.flatMap(this::committer))
            .filter(run -> storedMillis >= run.startedMillis());
      }
      id = source.get();
    }
    return Optional.empty();
  }

  private Optional<StoredRun> creator(VersionId id) {
    return Optional.ofNullable(journal.get(id))
        .map(JournalEntry::run)
        .or(() -> Optional.ofNullable(byStepFamily.get(JobVersions.family(id))));
  }

  private Optional<StoredRun> committer(Listed version) {
    return commitsByMillis.getOrDefault(version.createdMillis(), List.of()).stream()
        .filter(commit -> commit.includes(version))
        .map(Commit::run)
        .findFirst();
  }
}
