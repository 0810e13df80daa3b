package dev.millrace.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.backup.format.Repository;
import dev.millrace.base.ErrorCode;
import dev.millrace.monitoring.backup.BackupRecords.StoredTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;

/// Detects that this home is a copy of the one that a backup target was set up in, before the copy
/// writes there. [ForeignSnapshots] notices a copy only after one of the two has written.
///
/// A file in the home has a line for each registration of a target, with that file's own inode and
/// creation time. No copying tool preserves either. Both must have changed, because some file
/// systems renumber their inodes, and others have no reliable creation time.
record HomeCopyCheck(Path home) {
  private static final String FILE = "backup.home";

  /// Whether the home was copied since it first used this target. A first use is recorded.
  boolean isCopy(StoredTarget target) {
    Path file = home.resolve(FILE);
    // Each takeover changes `addedMillis`, and so starts afresh.
    String registration = target.owner() + "-" + target.addedMillis();
    try {
      if (Files.notExists(file)) {
        Files.createFile(file);
      }
      var attributes = Files.readAttributes(file, BasicFileAttributes.class);
      String inode = String.valueOf(Files.getAttribute(file, "unix:ino"));
      String created = attributes.creationTime().toString();
      for (String line : Files.readAllLines(file)) {
        String[] fields = line.split(" ", -1);
        if (fields.length == 3 && fields[0].equals(registration)) {
          return !fields[1].equals(inode) && !fields[2].equals(created);
        }
      }
      String line = String.join(" ", registration, inode, created);
      Files.write(file, List.of(line), UTF_8, StandardOpenOption.APPEND);
    } catch (IOException _) {
      // A full disk must not stop a backup.
    }
    return false;
  }

  /// Fails with PRECONDITION_FAILED if [#isCopy].
  void refuseCopy(Repository repository, StoredTarget target) {
    if (isCopy(target)) {
      throw repository
          .target()
          .failure(
              ErrorCode.PRECONDITION_FAILED,
              "it was set up in another copy of this home, so nothing was changed: remove it here with 'millrace backup rm'. If this home replaces the original, take it over with 'millrace backup init TARGET --recovery-key-stdin'");
    }
  }
}
