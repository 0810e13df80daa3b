package dev.millrace.backup.format;

import dev.millrace.base.Id128;
import dev.millrace.wire.crypto.SegmentCipher;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// The table of contents of a *pack*, which is a backup file that holds many encrypted *blobs*
/// (chunks of file contents, or catalog data). The table is stored at the end of the pack, and
/// again in an index file. It has no offsets, because the blobs follow each other without gaps from
/// the start of the pack. Sizes are in bytes:
///
/// ```
/// | pack id 16 | number of blobs 4 | for each blob: id 16, encrypted length 4 |
/// ```
public record Pack(Id128 id, List<Blob> blobs) {

  static final String FOLDER = "packs";
  static final int ENTRY_BYTES = Ids.BYTES + Integer.BYTES;

  private static final Pattern FILE = Pattern.compile(FOLDER + "/([0-9a-f]{2})/\\1[0-9a-f]{30}");

  /// The location of a blob within its pack.
  public record Blob(Id128 id, int offset, int encryptedBytes) {
    int end() {
      return offset + encryptedBytes;
    }
  }

  public static String file(Id128 pack) {
    String name = pack.toString();
    return FOLDER + "/" + name.substring(0, 2) + "/" + name;
  }

  /// Extracts the pack id from a file name, or returns empty if the file isn't a pack.
  public static Optional<Id128> idOf(String file) {
    return FILE.matcher(file).matches()
        ? Optional.of(Id128.parse(file.substring(file.length() - Id128.TEXT_LENGTH)))
        : Optional.empty();
  }

  /// Returns the file size of a pack with this many blobs and this total of encrypted bytes. The
  /// file holds the blobs, the table, the table's four-byte offset and the parity. The table's
  /// header has the same size as an entry, hence `blobs + 1`.
  static int fileBytes(int blobs, int encryptedBytes) {
    return Parity.fileBytes(
        encryptedBytes + SegmentCipher.encryptedLength((blobs + 1) * ENTRY_BYTES) + Integer.BYTES);
  }

  public int fileBytes() {
    return fileBytes(blobs.size(), blobs.getLast().end());
  }

  byte[] encode() {
    ByteBuffer bytes = ByteBuffer.allocate((blobs.size() + 1) * ENTRY_BYTES);
    Ids.put(bytes, id).putInt(blobs.size());
    blobs.forEach(blob -> Ids.put(bytes, blob.id).putInt(blob.encryptedBytes));
    return bytes.array();
  }

  static Pack decode(ByteBuffer bytes) {
    Id128 id = Ids.get(bytes);
    int count = bytes.getInt();
    List<Blob> blobs = new ArrayList<>(count);
    for (int offset = 0; blobs.size() < count; offset = blobs.getLast().end()) {
      blobs.add(new Blob(Ids.get(bytes), offset, bytes.getInt()));
    }
    return new Pack(id, blobs);
  }
}
