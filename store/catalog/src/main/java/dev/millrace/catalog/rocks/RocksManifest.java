package dev.millrace.catalog.rocks;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;

/// Checks RocksDB's manifest, the list of its files. The manifest consists of blocks of records,
/// and each record starts with a checksum, a length and a type.
final class RocksManifest {
  private static final int BLOCK_BYTES = 32_768;
  private static final int LENGTH_OFFSET = 4;
  private static final int TYPE_OFFSET = 6;
  private static final int HEADER_BYTES = 7;

  /// The highest record type that is valid in a manifest. Higher types belong to write-ahead logs.
  private static final int LAST_TYPE = 4;

  private RocksManifest() {}

  /// Checks that each record has a valid type. RocksDB acts on the type before it verifies the
  /// checksum, and some invalid types send it into an endless loop. It detects other damage itself.
  ///
  /// @throws MillraceException CORRUPT_CATALOG
  static void checkRecordTypes(Path folder) throws IOException {
    Path current = folder.resolve("CURRENT");
    String name = Files.isReadable(current) ? Files.readString(current, ISO_8859_1).strip() : "";
    if (!name.matches("MANIFEST-[0-9]+") || !Files.isReadable(folder.resolve(name))) {
      return;
    }
    try (InputStream in = Files.newInputStream(folder.resolve(name))) {
      for (byte[] block = in.readNBytes(BLOCK_BYTES);
          block.length > 0;
          block = in.readNBytes(BLOCK_BYTES)) {
        if (hasWrongType(ByteBuffer.wrap(block).order(ByteOrder.LITTLE_ENDIAN))) {
          throw new MillraceException(
              ErrorCode.CORRUPT_CATALOG,
              "catalog %s: a record is damaged: restore the catalog with 'millrace catalog restore'"
                  .formatted(folder.resolve(name)));
        }
      }
    }
  }

  private static boolean hasWrongType(ByteBuffer block) {
    int at = 0;
    while (at + HEADER_BYTES <= block.limit()) {
      int type = Byte.toUnsignedInt(block.get(at + TYPE_OFFSET));
      if (type == 0 || type > LAST_TYPE) {
        return type != 0; // Zeros are space that was never written.
      }
      at += HEADER_BYTES + Short.toUnsignedInt(block.getShort(at + LENGTH_OFFSET));
    }
    return false;
  }
}
