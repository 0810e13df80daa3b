package dev.millrace.cli.backup;

import dev.millrace.base.ByteUnits;
import dev.millrace.cli.command.BackupReader;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.show.JsonOut;
import dev.millrace.cli.show.JsonViews;
import dev.millrace.cli.show.Printable;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/// Runs `backup ls TARGET BUCKET/PREFIX/`, which lists the files in a backup snapshot. It prints
/// each file as it is read.
final class SnapshotListing {
  private final ObjectName name;
  private final Session session;
  private long files;
  private long bytes;

  SnapshotListing(ObjectName name, Session session) {
    this.name = name;
    this.session = session;
  }

  void run(BackupReader reader, Optional<String> snapshot) {
    if (session.json()) {
      try (JsonOut array = JsonOut.array(session.out())) {
        read(reader, snapshot, file -> array.element(JsonViews.version(file.version())));
      }
    } else {
      String id = read(reader, snapshot, this::print);
      session.line(
          Printable.count(files, "file") + " (" + ByteUnits.format(bytes) + ") in snapshot " + id);
    }
  }

  /// Passes the files in the folder `name`, or the single file with exactly that name, to `action`.
  /// Returns the id of the snapshot that was read, which is the newest if `snapshot` is empty.
  private String read(
      BackupReader reader, Optional<String> snapshot, Consumer<BackupReader.SavedFile> action) {
    String id =
        reader.files(
            snapshot,
            name,
            session.stop(),
            file -> {
              session.stop().check();
              if (name.folder() || file.key().value().equals(name.path())) {
                files++;
                bytes += file.sizeBytes();
                action.accept(file);
              }
            });
    if (files == 0 && !name.path().isEmpty()) {
      throw BackupDownload.notInSnapshotError(name, id);
    }
    return id;
  }

  private void print(BackupReader.SavedFile file) {
    session.line(
        String.format(
            Locale.ROOT,
            "%s  %10s  %s",
            session.time(file.version().createdMillis()),
            ByteUnits.format(file.sizeBytes()),
            Printable.of(file.key().value())));
  }
}
