package dev.millrace.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Collections;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.commons.compress.archivers.zip.ZipFile;

/// Converts a workbook's cells of type `d` to text cells. They contain ISO 8601 dates (ECMA-376,
/// part 1, 18.18.11), and the workbook library rejects that type.
final class IsoDateCells {
  /// The bytes of ` t="d`, packed into a long. No other cell type's name begins with `d`.
  private static final long DATE_TYPE_ATTRIBUTE = 0x20_74_3d_22_64L;

  private IsoDateCells() {}

  /// Returns the converted workbook, or the given one if it has no cell of the type `d`.
  static byte[] asTexts(byte[] workbook) throws IOException {
    try (var zip = ZipFile.builder().setByteArray(workbook).get()) {
      var entries = Collections.list(zip.getEntries());
      boolean found = false;
      for (var entry : entries) {
        found |=
            isSheet(entry.getName())
                && replace(zip.getInputStream(entry), OutputStream.nullOutputStream());
      }
      if (!found) {
        return workbook;
      }
      var bytes = new ByteArrayOutputStream();
      try (var out = new ZipOutputStream(bytes)) {
        for (var entry : entries) {
          out.putNextEntry(new ZipEntry(entry.getName()));
          try (InputStream in = zip.getInputStream(entry)) {
            if (isSheet(entry.getName())) {
              replace(in, out);
            } else {
              in.transferTo(out);
            }
          }
        }
      }
      return bytes.toByteArray();
    }
  }

  static boolean isSheet(String entry) {
    return entry.startsWith("xl/worksheets/");
  }

  /// Copies a sheet while replacing each ` t="d"` with ` t="str"`, whichever quotes it uses. Closes
  /// the input, and returns whether there was any such cell. The last five bytes are kept in a
  /// `long`, so that a match may span two blocks.
  private static boolean replace(InputStream in, OutputStream out) throws IOException {
    try (in) {
      byte[] block = new byte[1 << 16];
      boolean found = false;
      long lastFiveBytes = 0;
      for (int length; (length = in.read(block)) >= 0; ) {
        int from = 0;
        for (int i = 0; i < length; i++) {
          lastFiveBytes =
              ((lastFiveBytes << 8) | (block[i] == '\'' ? '"' : block[i] & 0xff)) & 0xff_ffff_ffffL;
          if (lastFiveBytes == DATE_TYPE_ATTRIBUTE) {
            found = true;
            out.write(block, from, i - from);
            out.write("str".getBytes(UTF_8));
            from = i + 1;
          }
        }
        out.write(block, from, length - from);
      }
      return found;
    }
  }
}
