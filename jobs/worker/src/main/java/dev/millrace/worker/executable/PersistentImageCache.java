package dev.millrace.worker.executable;

import dev.millrace.base.MillraceException;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.VersionId;
import dev.millrace.sandbox.os.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The unpacked container images that a worker keeps on disk across a restart. The sandbox removes
/// its own folders when it closes, so an image is moved here before that, and moved back when it is
/// next used.
///
/// ```
/// VERSION/files     the unpacked archive
/// VERSION/source    three lines: the unpacked size, the archive's bucket, and its key
/// ```
///
/// This is only a cache: after any failure, the image is unpacked again.
///
/// Nothing is synced, because that would delay the first run. Conda environments aren't kept,
/// because they were relocated and activated for one folder.
final class PersistentImageCache {
  private static final Logger LOG = LoggerFactory.getLogger(PersistentImageCache.class);
  private static final String FILES = "files";
  private static final String SOURCE = "source";

  /// @param archive a reference to the archive's exact version
  record Kept(ObjectRef archive, long sizeBytes) {}

  private final Path folder;

  PersistentImageCache(Path folder) {
    this.folder = folder;
  }

  /// Lists the images, and removes any incomplete ones.
  List<Kept> list() {
    List<Kept> all = new ArrayList<>();
    for (String name : Objects.requireNonNullElse(folder.toFile().list(), new String[0])) {
      read(name).ifPresentOrElse(all::add, () -> Folders.remove(folder.resolve(name)));
    }
    return all;
  }

  private Optional<Kept> read(String name) {
    try {
      String[] lines = Files.readString(folder.resolve(name).resolve(SOURCE)).split("\n", 3);
      if (lines.length < 3) {
        return Optional.empty();
      }
      var archive =
          new ObjectRef(
              new BucketName(lines[1]),
              new ObjectKey(lines[2]),
              Optional.of(VersionId.parse(name)));
      return Optional.of(new Kept(archive, Long.parseLong(lines[0])));
    } catch (IOException | NumberFormatException | MillraceException _) {
      return Optional.empty();
    }
  }

  /// Moves an unpacked image here, unless it is on another file system.
  void moveIn(Kept image, Path unpacked) {
    Path imageFolder = folderOf(image);
    try {
      Files.createDirectories(
          imageFolder,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      Files.move(unpacked, imageFolder.resolve(FILES), StandardCopyOption.ATOMIC_MOVE);
      ObjectRef archive = image.archive();
      Files.writeString(
          imageFolder.resolve(SOURCE),
          image.sizeBytes() + "\n" + archive.bucket() + "\n" + archive.key());
    } catch (IOException e) {
      LOG.info("event=image-not-kept folder={} reason=\"{}\"", imageFolder, e.getMessage());
      remove(image);
    }
  }

  /// Moves an image back, replacing an empty folder. The image leaves this cache even if the move
  /// fails.
  ///
  /// @return whether the image was moved
  boolean moveOut(Kept image, Path empty) {
    Path files = folderOf(image).resolve(FILES);
    try {
      // The owner differs if the node was run by an ordinary user before and is run by root now,
      // because root's programs run as a separate user.
      if (!Files.getOwner(files).equals(Files.getOwner(empty))) {
        return false;
      }
      Files.move(files, empty, StandardCopyOption.ATOMIC_MOVE);
      return true;
    } catch (IOException _) {
      return false;
    } finally {
      remove(image);
    }
  }

  void remove(Kept image) {
    Folders.remove(folderOf(image));
  }

  private Path folderOf(Kept image) {
    return folder.resolve(image.archive().version().orElseThrow().toString());
  }
}
