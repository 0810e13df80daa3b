package dev.millrace.backup.format;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.operation.BackupOperations.SnapshotList;
import dev.millrace.client.operation.BackupOperations.SnapshotSummary;
import dev.millrace.client.operation.RecordJson;
import dev.millrace.wire.FeatureFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Lists, reads and writes the [Snapshot] files at a backup target (the folder or bucket that holds
/// the backups). Each file describes one backup. The [Repository] stores it twice, with the second
/// copy in a separate folder. Thread-safe.
public final class Snapshots {

  private static final String FOLDER = "snapshots";
  private static final Pattern FILE = Pattern.compile(FOLDER + "/(\\d{8}-[0-9a-f]{8})");

  /// The length of the sequence number at the start of an id.
  private static final int DIGITS = 8;

  private final Repository repository;

  Snapshots(Repository repository) {
    this.repository = repository;
  }

  public static String file(String id) {
    return FOLDER + "/" + id;
  }

  /// Returns the ids of all snapshots of which at least one copy exists, oldest first.
  public List<String> ids() {
    Set<String> ids = new TreeSet<>();
    for (String folder : List.of(FOLDER, Repository.secondCopyName(FOLDER))) {
      repository
          .target()
          .list(
              folder,
              (file, _) -> {
                Matcher name = FILE.matcher(Repository.firstCopyName(file));
                if (name.matches()) {
                  ids.add(name.group(1));
                }
              });
    }
    return List.copyOf(ids);
  }

  /// Returns an id for a new snapshot, which sorts after all existing ones. An id is a sequence
  /// number and a random suffix, such as `00000042-9f3c01ab`.
  ///
  /// @param knownIds additional ids that the store knows of, which the target may have lost
  public String nextId(List<String> knownIds) {
    int last =
        Stream.concat(ids().stream(), knownIds.stream())
            .mapToInt(id -> Integer.parseInt(id.substring(0, DIGITS)))
            .max()
            .orElse(0);
    return String.format(Locale.ROOT, "%08d-%08x", last + 1, (int) Ids.random().low());
  }

  /// Reads a snapshot, or returns empty if its file is lost. Fails if a newer release wrote it in a
  /// format that this one doesn't support.
  public Optional<Snapshot> find(String id) {
    Optional<Snapshot> found =
        repository.read(file(id)).map(json -> RecordJson.read(json, Snapshot.class));
    if (found.isPresent() && found.get().featureFormat() > FeatureFormat.newest()) {
      throw repository.newerReleaseError();
    }
    return found;
  }

  /// Reads a snapshot, or fails with CORRUPT_DATA.
  public Snapshot require(String id) {
    return find(id).orElseThrow(() -> unreadable(id));
  }

  /// Returns the snapshot with this id, or the newest one if no id is given.
  public Snapshot choose(Optional<String> requestedId) {
    List<String> ids = ids();
    if (ids.isEmpty()) {
      throw noSnapshotsError();
    }
    String id = requestedId.orElse(ids.getLast());
    requireListed(id);
    return require(id);
  }

  /// Fails with NO_SUCH_RECORD unless there is such a snapshot.
  public void requireListed(String id) {
    if (!ids().contains(id)) {
      throw repository
          .target()
          .failure(
              ErrorCode.NO_SUCH_RECORD,
              "it has no snapshot '" + Text.printable(id) + "': see 'millrace backup ls'");
    }
  }

  /// Returns the error for a repository that has no snapshots.
  public MillraceException noSnapshotsError() {
    return repository
        .target()
        .failure(
            ErrorCode.NO_SUCH_RECORD, "it has no snapshot: create one with 'millrace backup run'");
  }

  /// Lists the snapshots, including any missing data that the last backup task found.
  public SnapshotList list() {
    List<SnapshotSummary> snapshots = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    // The damage note is the file in which that task recorded its findings. An empty `Optional`
    // means that the note exists but can't be read. A target without a note gives `EMPTY`.
    Optional<DamageNote> note = DamageNote.find(repository);
    if (note.isEmpty()) {
      failures.add(String.valueOf(repository.unreadable(DamageNote.FILE).getMessage()));
    }
    // The number of missing parts in each damaged snapshot, by id.
    Map<String, Long> missingParts = note.orElse(DamageNote.EMPTY).snapshots();
    for (String id : ids()) {
      find(id)
          .ifPresentOrElse(
              it ->
                  snapshots.add(
                      it.summary(repository.target().address(), missingParts.getOrDefault(id, 0L))),
              () -> failures.add(String.valueOf(unreadable(id).getMessage())));
    }
    return new SnapshotList(snapshots, failures);
  }

  private MillraceException unreadable(String id) {
    return repository
        .target()
        .failure(
            ErrorCode.CORRUPT_DATA,
            "the file of snapshot %s can't be read: check the disk or network share, or choose another one with --snapshot"
                .formatted(id));
  }

  public void write(Snapshot snapshot) {
    repository.write(file(snapshot.id()), RecordJson.bytes(snapshot));
  }

  public void delete(String id) {
    repository.delete(file(id));
  }
}
