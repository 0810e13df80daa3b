package dev.millrace.cli.jobs;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Terminal;
import dev.millrace.cli.files.Uploads;
import dev.millrace.cli.local.FileDigest;
import dev.millrace.cli.local.LocalErrors;
import dev.millrace.cli.local.LocalFile;
import dev.millrace.cli.local.LocalTree;
import dev.millrace.cli.local.PathNames;
import dev.millrace.cli.show.Progress;
import dev.millrace.model.BucketName;
import dev.millrace.model.KeyFilter;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Program.Shipped;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.List;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/// Stores files that are shipped with a command, and folders as ZIP archives. Their keys are their
/// digests, so a file that is stored already is not sent again.
final class ShippedUploads {
  private static final LocalDateTime NO_TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

  private final Session session;

  ShippedUploads(Session session) {
    this.session = session;
  }

  Shipped ship(String word) {
    Path path = session.path(word);
    if (!Files.isDirectory(path)) {
      return ship(name(path), LocalFile.at(path));
    }
    try {
      Path archive = Files.createTempFile("millrace-ship", ".zip");
      try (Terminal.Registration _ = session.terminal().interrupts().on(archive.toFile()::delete)) {
        pack(word, archive);
        return ship(name(path.toAbsolutePath().normalize()) + "/", LocalFile.at(archive));
      } finally {
        Files.deleteIfExists(archive);
      }
    } catch (IOException e) {
      throw LocalErrors.reading(path, e);
    }
  }

  /// The same files give the same archive, so that a repeated job has the same identity.
  private void pack(String word, Path archive) throws IOException {
    LocalInputs folder = new LocalInputs(session, KeyFilter.ALL);
    folder.addFolder(word, false);
    List<LocalTree.Found.File> files = folder.under(word);
    if (files.size() > Shipped.FOLDER_FILES
        || files.stream().mapToLong(one -> one.file().sizeBytes()).sum() > Shipped.FOLDER_BYTES) {
      throw new MillraceException(
          ErrorCode.TOO_LARGE,
          "--ship "
              + Text.printable(word)
              + ": a folder may have "
              + Shipped.FOLDER_FILES
              + " files and "
              + ByteUnits.format(Shipped.FOLDER_BYTES)
              + ": install it on the workers, and add it to compute.sandbox-folders");
    }
    try (var zip = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(archive)))) {
      zip.setLevel(Deflater.NO_COMPRESSION);
      for (LocalTree.Found.File one : files) {
        session.stop().check();
        ZipEntry entry = new ZipEntry(one.key());
        entry.setTimeLocal(NO_TIME);
        zip.putNextEntry(entry);
        Files.copy(one.file().path(), zip);
      }
    }
  }

  private Shipped ship(String name, LocalFile file) {
    ObjectKey key = new ObjectKey(FileDigest.hex("SHA-256", file, session.stop()));
    ObjectRef current = ObjectRef.current(BucketName.PROGRAMS, key);
    return new Shipped(name, stored(file, key, current).ref());
  }

  private static String name(Path path) {
    Path name = path.getFileName();
    return name == null ? path.toString() : PathNames.lastName(path);
  }

  private ObjectInfo stored(LocalFile file, ObjectKey key, ObjectRef current) {
    try {
      ObjectInfo known = session.millrace().files().stat(current);
      if (!session.millrace().files().isLost(known.ref())) {
        return known;
      }
    } catch (MillraceException e) {
      if (e.code() != ErrorCode.NO_SUCH_KEY) {
        throw e;
      }
    }
    try (Progress progress = session.progress("ship", false)) {
      long total = file.expectedBytes().orElse(-1L);
      Uploads uploads = new Uploads(session.millrace().files(), session.stop());
      return switch (uploads.file(
          file, BucketName.PROGRAMS, key, bytes -> progress.at(bytes, total, ""))) {
        case Uploads.Sent.Stored stored -> stored.version();
        case Uploads.Sent.Refused refused -> throw refused.why();
      };
    }
  }
}
