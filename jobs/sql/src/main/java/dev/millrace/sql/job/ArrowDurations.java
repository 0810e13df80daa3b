package dev.millrace.sql.job;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.sql.Column;
import dev.millrace.tables.Source;
import dev.millrace.tables.UnreadableTableException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Finds the columns of a Parquet file that hold durations. Parquet has no such type: pandas and
/// polars write integers, and keep their unit in an Arrow schema in the footer, which DuckDB
/// ignores.
///
/// That schema is a FlatBuffer, a binary format in which structures (*tables*) refer to each other
/// by relative offsets. A `Message` table points to a `Schema` table, which has a vector of `Field`
/// tables, one per column. See `Message.fbs` and `Schema.fbs` of the Arrow format. An instance
/// parses one schema.
final class ArrowDurations {
  /// The bytes that precede the schema's length in the footer, which is encoded in Thrift's compact
  /// protocol. They are a string field's header (0x18), the key's length (`\f`, or 12), the key,
  /// and the header of the value's field.
  private static final String KEY = "\u0018\fARROW:schema\u0018";

  /// How much of a large footer is read. The schema follows the row group metadata, so it is near
  /// the footer's end.
  private static final int FOOTER_BYTES = 8 << 20;

  private static final int TRAILER_BYTES = 8;
  private static final int MAX_FIELDS = 200_000;
  private static final int MAX_DEPTH = 100;

  // Indexes of fields in FlatBuffer tables, named TABLE_FIELD: `SCHEMA_FIELDS` is `Schema.fields`.
  private static final int MESSAGE_HEADER = 2;
  private static final int SCHEMA_FIELDS = 1;
  private static final int FIELD_NAME = 0;
  private static final int FIELD_TYPE_TAG = 2;
  private static final int FIELD_TYPE = 3;
  private static final int FIELD_CHILDREN = 5;
  private static final int DURATION_UNIT = 0;

  // Values of `FIELD_TYPE_TAG`, which identifies a column's type.
  private static final int STRUCT_TAG = 13;
  private static final int DURATION_TAG = 18;

  /// Indexed by Arrow's time unit: second, millisecond, microsecond and nanosecond.
  private static final List<Long> UNITS_PER_SECOND =
      List.of(1L, 1_000L, 1_000_000L, 1_000_000_000L);

  private final ByteBuffer buffer;
  private final Map<List<String>, Long> unitsPerSecondByPath = new HashMap<>();

  // Running totals, which are limited so that a damaged schema can't cause endless work.
  private int fieldCount;
  private long nameBytes;

  private ArrowDurations(ByteBuffer buffer) {
    this.buffer = buffer;
  }

  /// Returns the number of units per second for each duration column. The key is a [SqlType] path:
  /// the column's name, followed by the names of any nested fields.
  static Map<List<String>, Long> unitsPerSecondByPath(Source file) {
    String footer = footer(file);
    int at = footer.lastIndexOf(KEY);
    if (at < 0) {
      return Map.of();
    }
    try {
      at += KEY.length();
      // The length of the Base64 value is a varint: seven bits in each byte, lowest first, with the
      // top bit set in every byte but the last.
      int length = 0;
      int shift = 0;
      do {
        length |= (footer.charAt(at) & 0x7f) << shift;
        shift += 7;
      } while (footer.charAt(at++) > 0x7f);
      return new ArrowDurations(
              littleEndian(Base64.getDecoder().decode(footer.substring(at, at + length))))
          .read();
    } catch (IndexOutOfBoundsException | IllegalArgumentException _) {
      throw new UnreadableTableException(
          file.name(),
          "its Arrow schema is damaged",
          "export it again, or read it unchecked with read_parquet(['mr://…'])");
    }
  }

  /// Returns the end of the footer as one character for each byte. A Parquet file ends with the
  /// footer, its four-byte length, and the four bytes `PAR1`.
  private static String footer(Source file) {
    long end = file.sizeBytes() - TRAILER_BYTES;
    if (end < 0) {
      return "";
    }
    int length =
        Math.clamp(
            Math.min(end, littleEndian(file.bytes(end, Integer.BYTES)).getInt()), 0, FOOTER_BYTES);
    return new String(file.bytes(end - length, length), ISO_8859_1);
  }

  private static ByteBuffer littleEndian(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  /// Parses the schema message. It is preceded by its length and, since Arrow 0.15, by the marker
  /// -1 before the length. Each takes four bytes.
  private Map<List<String>, Long> read() {
    int message = followOffset(buffer.getInt(0) == -1 ? 2 * Integer.BYTES : Integer.BYTES);
    // The message's header is the `Schema` table. Start with that table's vector of columns.
    addAll(
        fieldPosition(followOffset(fieldPosition(message, MESSAGE_HEADER)), SCHEMA_FIELDS),
        /* parent= */ List.of(),
        /* childrenHaveNames= */ true);
    return unitsPerSecondByPath;
  }

  /// Records the durations in a vector of Arrow fields and, recursively, in their children.
  /// `Objects.checkIndex` enforces the limits, and its exception is reported as a damaged schema.
  ///
  /// @param slot the position of the offset that points to the vector, or 0 if there is no vector
  /// @param childrenHaveNames true for the fields of a schema or a struct, and false for the
  ///   elements of other types, such as lists
  private void addAll(int slot, List<String> parent, boolean childrenHaveNames) {
    Objects.checkIndex(parent.size(), MAX_DEPTH);
    Set<String> taken = new HashSet<>();
    // A vector is a four-byte count followed by one offset for each element, so `i` starts at 1.
    for (int i = 1; slot != 0 && i <= buffer.getInt(followOffset(slot)); i++) {
      Objects.checkIndex(fieldCount++, MAX_FIELDS);
      int field = followOffset(followOffset(slot) + i * Integer.BYTES);
      List<String> path =
          SqlType.childPath(
              parent,
              childrenHaveNames
                  ? Column.claimUniqueName(name(fieldPosition(field, FIELD_NAME)), taken)
                  : SqlType.ITEM);
      int tag = buffer.get(fieldPosition(field, FIELD_TYPE_TAG));
      if (tag == DURATION_TAG) {
        int unit = fieldPosition(followOffset(fieldPosition(field, FIELD_TYPE)), DURATION_UNIT);
        // If the unit isn't stored, it has the default value 1, which means milliseconds.
        unitsPerSecondByPath.put(path, UNITS_PER_SECOND.get(unit == 0 ? 1 : buffer.getShort(unit)));
      }
      addAll(fieldPosition(field, FIELD_CHILDREN), path, tag == STRUCT_TAG);
    }
  }

  /// Reads the string that the offset at `slot` points to: a four-byte length, followed by UTF-8. A
  /// `slot` of 0 means that there is no string.
  private String name(int slot) {
    if (slot == 0) {
      return "";
    }
    int length = buffer.getInt(followOffset(slot));
    nameBytes = Objects.checkIndex(nameBytes + length, FOOTER_BYTES);
    return UTF_8.decode(buffer.slice(followOffset(slot) + Integer.BYTES, length)).toString();
  }

  /// Returns the position to which the offset at `position` points. An offset is relative to its
  /// own position.
  private int followOffset(int position) {
    return position + buffer.getInt(position);
  }

  /// Returns the position of a field in a FlatBuffer table, or 0 if the field has its default
  /// value.
  private int fieldPosition(int table, int index) {
    // A table begins with the distance back to its vtable. That is an array of two-byte numbers:
    // its own size, the table's size, and then each field's offset in the table. A field beyond
    // the end of the vtable is absent. `getChar` reads two bytes as an unsigned number.
    int vtable = table - buffer.getInt(table);
    int entry = Short.BYTES * (index + 2);
    int offset = entry < buffer.getChar(vtable) ? buffer.getChar(vtable + entry) : 0;
    return offset == 0 ? 0 : table + offset;
  }
}
