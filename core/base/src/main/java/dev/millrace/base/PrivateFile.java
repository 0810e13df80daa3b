package dev.millrace.base;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;

/// A small file that only its owner can read, and that is replaced completely or not at all.
public final class PrivateFile {
  private PrivateFile() {}

  /// Replaces or creates the file, durably. One thread at a time may do so.
  public static void replace(Path file, byte[] content) throws IOException {
    Path fresh = file.resolveSibling(file.getFileName() + ".new");
    Files.deleteIfExists(fresh);
    try (FileChannel channel = Platform.of(fresh).createPrivateFile(fresh)) {
      ByteBuffer bytes = ByteBuffer.wrap(content);
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      channel.force(true);
    }
    Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    syncName(file);
  }

  /// Whether the file system of a folder gives other users access to a file that was created for
  /// its owner alone, as exFAT does. False when no file can be created there.
  public static boolean ignoresModes(Path folder) {
    try {
      // house: it stays empty
      Path probe = Files.createTempFile(folder, ".mode", "");
      try {
        return !PosixFilePermissions.toString(Files.getPosixFilePermissions(probe))
            .endsWith("------");
      } finally {
        Files.delete(probe);
      }
    } catch (IOException e) {
      return false;
    }
  }

  /// Makes the name of a file or folder durable in the folder above it.
  public static void syncName(Path path) throws IOException {
    Platform.of(path).syncFolder(path.toAbsolutePath().resolveSibling("."));
  }
}
