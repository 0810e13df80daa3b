package dev.millrace.recovery;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/// Writes the files of a flat folder as one stream, and reads them. The format is ZIP, so that any
/// tool can open it.
final class FolderArchive {
  private FolderArchive() {}

  static void write(Path folder, List<String> names, OutputStream sink) throws IOException {
    ZipOutputStream zip = new ZipOutputStream(sink);
    // Don't compress, because the tables' contents are already encrypted, random or compressed.
    // Compression used half of the CPU time on a node that stored small objects.
    zip.setLevel(Deflater.NO_COMPRESSION);
    for (String name : names) {
      zip.putNextEntry(new ZipEntry(name));
      Files.copy(folder.resolve(name), zip);
      zip.closeEntry();
    }
    zip.finish();
  }

  /// Creates `folder` and unpacks the archive into it.
  ///
  /// @throws IOException when the path of an entry would leave the folder, or the archive is
  ///   damaged
  static void read(InputStream source, Path folder) throws IOException {
    Files.createDirectories(folder);
    try (ZipInputStream zip = new ZipInputStream(source)) {
      ZipEntry entry;
      while ((entry = zip.getNextEntry()) != null) {
        Path target = folder.resolve(entry.getName()).normalize();
        if (!target.startsWith(folder)) {
          throw new IOException("entry " + entry.getName() + " leaves the folder");
        }
        Path parent = target.getParent();
        if (parent != null) {
          Files.createDirectories(parent);
        }
        Files.copy(zip, target);
      }
    }
  }
}
