package dev.millrace.recovery;

import dev.millrace.base.Bytes;
import dev.millrace.catalog.CatalogBackup.Entry;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Encodes and decodes a *log copy*: a range of the catalog's log entries that is backed up into
/// the volumes, so that a lost catalog can be recovered. Entries follow one another, with
/// big-endian numbers. There is no checksum, because the copy's authenticated encryption protects
/// it. Each entry has this layout:
///
/// ```
/// 0    index (8 bytes)
/// 8    milliseconds since 1970 (8)
/// 16   length of the body (4)
/// 20   body
/// ```
final class LogCopy {
  private LogCopy() {}

  static byte[] encode(List<Entry> entries) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      for (Entry entry : entries) {
        out.writeLong(entry.index());
        out.writeLong(entry.timeMillis());
        out.writeInt(entry.body().length());
        out.write(entry.body().toArray());
      }
    } catch (IOException e) {
      throw new IllegalStateException("bug: memory does not fail", e);
    }
    return bytes.toByteArray();
  }

  /// @throws IOException when the copy ends inside an entry
  static List<Entry> decode(InputStream copy) throws IOException {
    List<Entry> entries = new ArrayList<>();
    try (DataInputStream in = new DataInputStream(copy)) {
      while (true) {
        byte[] first = in.readNBytes(Long.BYTES);
        if (first.length == 0) {
          return entries;
        }
        if (first.length < Long.BYTES) {
          throw new EOFException("the copy ends inside the index of an entry");
        }
        long index = ByteBuffer.wrap(first).getLong();
        long timeMillis = in.readLong();
        int length = in.readInt();
        byte[] body = in.readNBytes(length);
        if (body.length < length) {
          throw new EOFException("entry " + index + " ends after " + body.length + " bytes");
        }
        entries.add(new Entry(index, timeMillis, Bytes.copyOf(body)));
      }
    }
  }
}
