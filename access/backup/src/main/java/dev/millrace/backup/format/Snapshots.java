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
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// The files of the snapshots in a repository. Thread-safe.
public final class Snapshots {

  private static final String FOLDER = "snapshots";
  private static final Pattern FILE = Pattern.compile(FOLDER + "/(\\d{8}-[0-9a-f]{8})");
  private static final int DIGITS = 8;

  private final Repository repository;

  Snapshots(Repository repository) {
    this.repository = repository;
  }

  public static boolean isSnapshot(String file) {
    return FILE.matcher(file).matches();
  }

  /// All ids, oldest first.
  public List<String> ids() {
    Set<String> ids = new TreeSet<>();
    repository
        .target()
        .list(
            FOLDER,
            (file, _) -> {
              if (isSnapshot(file)) {
                ids.add(file.substring(FOLDER.length() + 1));
              }
            });
    return List.copyOf(ids);
  }

  /// An id that sorts after all others.
  public String nextId() {
    List<String> ids = ids();
    int last = ids.isEmpty() ? 0 : Integer.parseInt(ids.getLast().substring(0, DIGITS));
    return String.format(Locale.ROOT, "%08d-%08x", last + 1, (int) Ids.random().low());
  }

  /// Reads a snapshot; absent when its file is lost.
  public Optional<Snapshot> find(String id) {
    Optional<Snapshot> found =
        repository.read(FOLDER + "/" + id).map(json -> RecordJson.read(json, Snapshot.class));
    if (found.isPresent() && found.get().featureFormat() > FeatureFormat.newest()) {
      throw repository.newer();
    }
    return found;
  }

  /// Reads a snapshot, or fails with CORRUPT_DATA.
  public Snapshot require(String id) {
    return find(id).orElseThrow(() -> unreadable(id));
  }

  /// The snapshot with this id, or else the newest one.
  public Snapshot choose(Optional<String> wanted) {
    List<String> ids = ids();
    if (ids.isEmpty()) {
      throw none();
    }
    String id = wanted.orElse(ids.getLast());
    if (!ids.contains(id)) {
      throw repository
          .target()
          .failure(
              ErrorCode.NO_SUCH_RECORD,
              "it has no snapshot '" + Text.printable(id) + "': see 'millrace backup ls'");
    }
    return require(id);
  }

  /// The failure for a repository without a snapshot.
  public MillraceException none() {
    return repository
        .target()
        .failure(
            ErrorCode.NO_SUCH_RECORD, "it has no snapshot: make one with 'millrace backup run'");
  }

  public SnapshotList list() {
    List<SnapshotSummary> snapshots = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    for (String id : ids()) {
      find(id)
          .ifPresentOrElse(
              it -> snapshots.add(it.summary(repository.target().address())),
              () -> failures.add(String.valueOf(unreadable(id).getMessage())));
    }
    return new SnapshotList(snapshots, failures);
  }

  private MillraceException unreadable(String id) {
    return repository
        .target()
        .failure(
            ErrorCode.CORRUPT_DATA,
            "the file "
                + FOLDER
                + "/"
                + id
                + " can't be read: move it away to go on without this snapshot");
  }

  public void write(Snapshot snapshot) {
    repository.write(FOLDER + "/" + snapshot.id(), RecordJson.bytes(snapshot));
  }

  public void delete(String id) {
    repository.delete(FOLDER + "/" + id);
  }
}
