package dev.millrace.backup.format;

import dev.millrace.backup.targets.BackupTarget;
import dev.millrace.base.ErrorCode;
import dev.millrace.content.erased.ErasedList;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;

/// What a repository knows to be erased. An erasure holds for every snapshot, unless that snapshot
/// was made afterwards by a store that did not have it.
public final class ErasureLog {

  public static final String FILE = "millrace-erased";

  private ErasureLog() {}

  /// Adds the erasures of the store, and returns those that only the target has, as
  /// [Snapshot#foreignErasures].
  public static Optional<String> extend(Repository repository, ErasedList ofStore) {
    Optional<ErasedList> stored = find(repository);
    ErasedList known = stored.orElseGet(() -> foreignOfNewest(repository));
    if (stored.isEmpty() || !ofStore.since(known).isEmpty()) {
      repository.write(FILE, bytes(ofStore.plus(known)));
    }
    ErasedList foreign = known.since(ofStore);
    return foreign.isEmpty()
        ? Optional.empty()
        : Optional.of(Base64.getEncoder().encodeToString(bytes(foreign)));
  }

  /// Reads the file; absent when it is lost or unreadable.
  public static Optional<ErasedList> find(Repository repository) {
    return repository.read(FILE).map(ErasureLog::parse);
  }

  private static Optional<ErasedList> find(Repository repository, BackupTarget.Earlier earlier) {
    var then = new Repository(earlier.target(), repository.key(), repository.keys());
    Optional<ErasedList> found = find(then);
    if (then.integrity(FILE) == Integrity.UNREADABLE) {
      throw then.unreadable(FILE);
    }
    return found;
  }

  /// The erasures that hold for a snapshot. The newest snapshot stands in for a file that is lost.
  public static ErasedList read(BlobIndex index, Snapshot snapshot) {
    return inForce(index.repository()).orElseGet(() -> ofNewest(index)).since(foreign(snapshot));
  }

  /// In a bucket with object lock, the oldest version of the file that is still locked counts. A
  /// store can't remove that version, so it can't empty the snapshots before their locks end.
  static Optional<ErasedList> inForce(Repository repository) {
    return repository
        .target()
        .whileLocked(FILE)
        .flatMap(earlier -> find(repository, earlier))
        .or(() -> find(repository));
  }

  /// Says until when erasures wait for the end of a lock, if any do.
  public static Optional<String> waiting(Repository repository) {
    return repository
        .target()
        .whileLocked(FILE)
        .filter(earlier ->
            find(repository, earlier)
                .flatMap(old -> find(repository).map(now -> now.since(old)))
                .filter(added -> !added.isEmpty())
                .isPresent())
        .map(earlier ->
            "erasures are delayed by this target's object lock: until %s, the erased files can be restored from earlier snapshots"
                .formatted(Instant.ofEpochSecond(earlier.untilMillis() / 1000)));
  }

  private static ErasedList ofNewest(BlobIndex index) {
    Snapshot newest = index.repository().snapshots().choose(Optional.empty());
    var pages = new PageReader(index);
    if (!newest.general().stream().allMatch(page -> pages.rows(page).complete())) {
      throw index
          .repository()
          .target()
          .failure(
              ErrorCode.CORRUPT_DATA,
              "what was erased is not known, because neither %s nor the newest snapshot can be read: check the disk or network share, or use another target"
                  .formatted(FILE));
    }
    return ErasedList.of(pages.records(newest)).plus(foreign(newest));
  }

  private static ErasedList foreignOfNewest(Repository repository) {
    Snapshots snapshots = repository.snapshots();
    return snapshots.ids().reversed().stream()
        .flatMap(id -> snapshots.find(id).stream())
        .findFirst()
        .map(ErasureLog::foreign)
        .orElse(ErasedList.EMPTY);
  }

  private static ErasedList foreign(Snapshot snapshot) {
    return snapshot
        .foreignErasures()
        .map(text -> parse(Base64.getDecoder().decode(text)))
        .orElse(ErasedList.EMPTY);
  }

  private static byte[] bytes(ErasedList list) {
    var bytes = new ByteArrayOutputStream();
    try {
      list.writeTo(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static ErasedList parse(byte[] bytes) {
    try {
      return ErasedList.readFrom(new ByteArrayInputStream(bytes));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
