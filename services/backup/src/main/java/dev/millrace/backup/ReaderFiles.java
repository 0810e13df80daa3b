package dev.millrace.backup;

import dev.millrace.backup.snapshot.TaskProgress;
import dev.millrace.backup.targets.BackupTarget;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Failures;
import dev.millrace.base.MillraceException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/// The plain files at the top of a backup target that let people read the backup without Millrace:
/// a script, the format's specification and a guide. No snapshot depends on them.
///
/// The script shares no code with Millrace, so it also tests the specification. Its checksum isn't
/// stored beside it, because whoever can change one could change the other.
final class ReaderFiles {
  static final String SCRIPT = "read_backup.py";

  /// The names of the files, both in the target and as resources. The build copies the
  /// specification from `docs/design`.
  static final List<String> NAMES = List.of(SCRIPT, "backup-format.md", "README-millrace.txt");

  private ReaderFiles() {}

  /// Writes each file that is missing, unreadable or different from this release's.
  ///
  /// @return notes for the user about a replaced script, and about files that couldn't be written
  static List<String> refresh(BackupTarget target, TaskProgress progress) {
    List<String> notes = new ArrayList<>();
    for (String name : NAMES) {
      byte[] wanted = content(name);
      // The extra byte reveals a file that starts with the right content, but is longer.
      byte[] found = new byte[wanted.length + 1];
      try {
        int length =
            Failures.emptyOn(ErrorCode.IO_ERROR, () -> target.read(name, 0, found, found.length))
                .orElse(-1);
        if (length == wanted.length && Arrays.equals(wanted, 0, length, found, 0, length)) {
          continue;
        }
        target.write(name, wanted, wanted.length);
        if (length >= 0 && name.equals(SCRIPT)) {
          notes.add(
              SCRIPT
                  + " in the target differed from this release's, and was replaced: unless Millrace was upgraded since the last backup there, check the disk and who can write to it");
        }
      } catch (MillraceException e) {
        // If the task was cancelled, this throws.
        progress.check();
        notes.add(
            "the snapshot is saved, but %s is not up to date: %s".formatted(name, e.getMessage()));
      }
    }
    return notes;
  }

  static byte[] content(String name) {
    try (InputStream in =
        Objects.requireNonNull(ReaderFiles.class.getResourceAsStream(name), name)) {
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
