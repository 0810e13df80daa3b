package dev.millrace.backup.snapshot;

import dev.millrace.backup.format.Integrity;
import dev.millrace.backup.format.Repository;
import dev.millrace.backup.format.Snapshots;
import dev.millrace.base.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Builds the messages that describe problems with a backup target, such as missing or damaged
/// snapshots, each with its remedy.
public final class ProblemMessages {

  /// The maximum number of files or snapshots listed in a report.
  static final int MAX_LISTED = 50;

  private ProblemMessages() {}

  /// Returns a message if snapshots that the store wrote are missing from the target.
  public static Optional<String> missing(
      Repository repository, List<String> expected, List<String> present) {
    Set<String> there = Set.copyOf(present);
    List<String> gone = expected.stream().filter(id -> !there.contains(id)).toList();
    return gone.isEmpty()
        ? Optional.empty()
        : Optional.of(
            message(
                repository,
                "snapshots that this store wrote are missing (%s, the newest is %s): if this is an older copy of the target, put the right one back; if it is one of several disks, name it with 'millrace backup init TARGET --disk NAME'; if they are permanently lost, run 'millrace backup forget TARGET missing'"
                    .formatted(gone.size(), gone.getLast())));
  }

  /// Returns a backup file that couldn't be read and that may contain a snapshot's missing parts.
  /// An empty `snapshot.summary()` means that the snapshot's own file is lost or unreadable.
  static Optional<String> unreadableFile(Repository repository, SnapshotState snapshot) {
    if (snapshot.summary().isEmpty()) {
      return Optional.of(Snapshots.file(snapshot.id()))
          .filter(file -> repository.integrity(file) == Integrity.UNREADABLE);
    }
    return snapshot.damaged() ? repository.firstUnreadable() : Optional.empty();
  }

  /// Describes a damaged snapshot. There are three cases: a read error hides whether anything is
  /// lost, the snapshot's own file is damaged, or some of its parts are missing. In the last case,
  /// `traced()` is true if the snapshot's lists of parts are intact, so the losses are all known.
  static String damaged(Repository repository, SnapshotState snapshot) {
    Optional<String> unread = unreadableFile(repository, snapshot);
    if (unread.isPresent()) {
      return message(
          repository,
          "snapshot %s may be intact, but %s can't be read: check the disk or network share, and run 'millrace backup verify'. If the fault persists, see 'A bad sector' in docs/backup.md"
              .formatted(snapshot.id(), unread.get()));
    }
    String forget = "delete it with 'millrace backup forget TARGET " + snapshot.id() + "'";
    if (snapshot.summary().isEmpty()) {
      return message(
          repository,
          "the file of snapshot %s is damaged: check the disk or network share; if it is permanently lost, run 'millrace backup run', and then %s"
              .formatted(snapshot.id(), forget));
    }
    return message(
        repository,
        "snapshot %s lacks %s of its parts: 'millrace backup run' adds those that the store still has%s"
            .formatted(
                snapshot.id(),
                snapshot.absentParts(),
                snapshot.traced()
                    ? ", and all other files in the snapshot can be restored"
                    : "; if that does not help, save what you need from it with 'millrace backup get', and only then "
                        + forget));
  }

  static String damagedFile(Repository repository, String file) {
    return message(
        repository,
        file
            + switch (repository.integrity(file)) {
              case INTACT, CORRECTED ->
                  " is damaged, but nothing is lost yet: run 'millrace backup run' to repair it, and check the disk";
              case LOST ->
                  " is missing or damaged: run 'millrace backup run', which copies what the store still has";
              case UNREADABLE ->
                  " can't be read, and was left unchanged: check the disk or network share. 'millrace backup run' copies what the store still has, and a prune deletes it when no snapshot needs it";
            });
  }

  /// Prefixes `text` with the target's address, in the same way as the target's error messages.
  static String message(Repository repository, String text) {
    return String.valueOf(repository.target().failure(ErrorCode.CORRUPT_DATA, text).getMessage());
  }
}
