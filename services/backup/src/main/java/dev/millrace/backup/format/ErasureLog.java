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

/// The list of *erasures* (files permanently removed with `millrace erase`) that is stored at a
/// backup target, so that restoring an older snapshot doesn't bring those files back.
///
/// An erasure normally applies to every snapshot. The exception is a snapshot that was created
/// after the erasure, by a store (a Millrace installation) that didn't know about it. Such a
/// snapshot lists the erasure as *foreign*, and is restored without applying it.
public final class ErasureLog {

  public static final String FILE = "millrace-erased";

  private ErasureLog() {}

  /// Adds the store's erasures to the log. Returns the foreign erasures, which the target has but
  /// the store doesn't, or empty if there are none. They are Base64-encoded, ready to be stored in
  /// [Snapshot#foreignErasures].
  public static Optional<String> extend(Repository repository, ErasedList storeErasures) {
    Optional<ErasedList> stored = find(repository);
    // If the log is lost, recover the erasures that only the target had from the newest snapshot.
    ErasedList targetErasures = stored.orElseGet(() -> foreignOfNewest(repository));
    // Write the log if it is missing, or lacks any of the store's erasures.
    if (stored.isEmpty() || !storeErasures.notIn(targetErasures).isEmpty()) {
      repository.write(FILE, bytes(storeErasures.plus(targetErasures)));
    }
    ErasedList foreign = targetErasures.notIn(storeErasures);
    return foreign.isEmpty()
        ? Optional.empty()
        : Optional.of(Base64.getEncoder().encodeToString(bytes(foreign)));
  }

  /// Reads the log, or returns empty if it is missing or unreadable.
  public static Optional<ErasedList> find(Repository repository) {
    return repository.read(FILE).map(ErasureLog::parse);
  }

  /// Reads an earlier version of the log, which an S3 object lock has preserved.
  private static Optional<ErasedList> find(Repository repository, BackupTarget.Earlier earlier) {
    var earlierRepository = new Repository(earlier.target(), repository.key(), repository.keys());
    Optional<ErasedList> found = find(earlierRepository);
    if (earlierRepository.integrity(FILE) == Integrity.UNREADABLE) {
      throw earlierRepository.unreadable(FILE);
    }
    return found;
  }

  /// Returns the erasures that apply to a snapshot. If the log is lost, they are taken from the
  /// newest snapshot.
  public static ErasedList read(BlobIndex index, Snapshot snapshot) {
    return effectiveErasures(index.repository())
        .orElseGet(() -> fromNewestSnapshot(index))
        .notIn(foreign(snapshot));
  }

  /// Returns the erasures that restores must apply, or empty if the log is missing or unreadable.
  ///
  /// An S3 bucket with object lock protects snapshots from deletion. If new erasures applied at
  /// once, a store could get around that protection by erasing the snapshots' files. In such a
  /// bucket, the erasures therefore come from the oldest version of the log that is still locked,
  /// which the store can't remove. New erasures take effect only as the older versions' locks
  /// expire.
  static Optional<ErasedList> effectiveErasures(Repository repository) {
    return repository
        .target()
        .earlierLockedState(FILE)
        .flatMap(earlier -> find(repository, earlier))
        .or(() -> find(repository));
  }

  /// Returns a message that says until when object lock delays erasures, if it delays any.
  public static Optional<String> describeDelayedErasures(Repository repository) {
    // An erasure is delayed if it is in the current log, but not in the oldest locked version.
    return repository
        .target()
        .earlierLockedState(FILE)
        .filter(earlier ->
            find(repository, earlier)
                .flatMap(old -> find(repository).map(now -> now.notIn(old)))
                .filter(added -> !added.isEmpty())
                .isPresent())
        .map(earlier ->
            "erasures are delayed by this target's object lock: until %s, the erased files can be restored from earlier snapshots"
                .formatted(Instant.ofEpochSecond(earlier.untilMillis() / 1000)));
  }

  /// Reconstructs a lost log from the newest snapshot: the erasures recorded in its copy of the
  /// catalog, plus its foreign erasures.
  private static ErasedList fromNewestSnapshot(BlobIndex index) {
    Snapshot newest = index.repository().snapshots().choose(/* requestedId= */ Optional.empty());
    var pages = new PageReader(index);
    // The erasure records are in the snapshot's "general" pages, which hold all catalog rows other
    // than file versions. If any of those is damaged, an erasure could be missed.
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

  /// Returns the foreign erasures of the newest snapshot that can be read.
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
