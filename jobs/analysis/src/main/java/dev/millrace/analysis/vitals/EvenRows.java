package dev.millrace.analysis.vitals;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A compact block of consecutive rows of one person that are evenly spaced in time and have valid,
/// in-range numbers in the same fields. Most rows from patient monitors are like this, and the
/// block avoids an object for each. Immutable.
public final class EvenRows {
  public static final int MAX_ROWS = 1024;

  /// Values are stored as positive multiples of 1 / `SCALE`.
  public static final int SCALE = 1000;

  /// For each column of the block, the index of its field (vital sign) in the table.
  private final int[] fields;

  /// The values, row by row.
  private final int[] scaled;

  /// The index in `scaled` of the first row's first value.
  private final int offset;

  private final long firstMicros;
  private final long stepMicros;

  /// Takes ownership of the arrays.
  public EvenRows(int[] fields, int[] scaled, long firstMicros, long stepMicros) {
    this(fields, scaled, 0, firstMicros, stepMicros);
  }

  private EvenRows(int[] fields, int[] scaled, int offset, long firstMicros, long stepMicros) {
    this.fields = fields;
    this.scaled = scaled;
    this.offset = offset;
    this.firstMicros = firstMicros;
    this.stepMicros = stepMicros;
  }

  /// Returns the same rows, shifted in time so that the first is one step after `micros`.
  public EvenRows shiftedToFollow(long micros) {
    return new EvenRows(fields, scaled, offset, micros + stepMicros, stepMicros);
  }

  /// Returns all rows but the first, or null if there are no others.
  public @Nullable EvenRows withoutFirst() {
    return count() == 1
        ? null
        : new EvenRows(fields, scaled, offset + width(), micros(1), stepMicros);
  }

  public int count() {
    return (scaled.length - offset) / fields.length;
  }

  public int width() {
    return fields.length;
  }

  public int field(int column) {
    return fields[column];
  }

  public long stepMicros() {
    return stepMicros;
  }

  public long micros(int row) {
    return firstMicros + row * stepMicros;
  }

  /// Returns the number of rows that are earlier than `micros`.
  int countBefore(long micros) {
    return Math.clamp(Math.ceilDiv(micros - firstMicros, stepMicros), 0, count());
  }

  public int scaled(int row, int column) {
    return scaled[offset + row * fields.length + column];
  }

  double value(int row, int column) {
    return scaled(row, column) / (double) SCALE;
  }

  public Cells cells(int row) {
    var cells = new Cells(width());
    for (int i = 0; i < width(); i++) {
      cells.add(fields[i], Cells.State.VALUE, value(row, i), "");
    }
    return cells;
  }

  Observation observation(String person, int row) {
    return new Observation(person, micros(row), cells(row));
  }

  /// Returns an upper estimate of this object's size on the heap, which also bounds the number of
  /// bytes that [#write] writes.
  public int heapBytes() {
    return 80 + Integer.BYTES * (fields.length + scaled.length);
  }

  public void write(ByteBuffer out) {
    int length = scaled.length - offset;
    out.putInt(width()).putInt(length).asIntBuffer().put(fields).put(scaled, offset, length);
    out.position(out.position() + Integer.BYTES * (width() + length))
        .putLong(firstMicros)
        .putLong(stepMicros);
  }

  public static EvenRows read(ByteBuffer in) {
    int[] fields = new int[in.getInt()];
    int[] scaled = new int[in.getInt()];
    in.asIntBuffer().get(fields).get(scaled);
    in.position(in.position() + Integer.BYTES * (fields.length + scaled.length));
    return new EvenRows(fields, scaled, in.getLong(), in.getLong());
  }
}
