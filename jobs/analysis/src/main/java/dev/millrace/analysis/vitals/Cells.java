package dev.millrace.analysis.vitals;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.analysis.report.ChannelCounter;
import dev.millrace.tables.CsvWriter;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The non-empty cells of one row in a table of vital signs. They are stored in two arrays instead
/// of as objects, because a table may have billions. Not thread-safe.
///
/// Each cell belongs to a *field* (a vital sign or other item in the table), which is identified by
/// its number. A cell with several numbers becomes several cells of the same field. In the methods,
/// `index` is a cell's position in this row, not its field.
public final class Cells {
  /// The result of checking a cell. `VALUE`, `FLAGGED` (out of range, but kept), `INFERRED` and
  /// `TEXT` cells are kept. The others are missing or dropped.
  public enum State {
    VALUE(0),
    FLAGGED(1),
    /// A number inferred from the cell's text, such as 70 for `<70`, or the value in °C for a stray
    /// value in °F.
    INFERRED(2),
    /// A text cell. Its number is the value that the text stands for in the NEWS2 early warning
    /// score, or NaN.
    TEXT(3),
    MISSING(4),
    NO_SIGNAL(5),
    IMPOSSIBLE(6),
    NOT_A_NUMBER(7),
    /// Text that reports a value beyond the device's scale, or an alarm.
    OFF_SCALE(8);

    /// The number that is stored for this state. It must equal the ordinal, because it is decoded
    /// by indexing `STATES`.
    private final int code;

    State(int code) {
      this.code = code;
    }

    public boolean kept() {
      return code <= TEXT.code;
    }
  }

  /// One cell, unpacked into an object.
  ///
  /// @param text the cell's text, or empty for a plain number
  public record Cell(int field, State state, double number, String text) {
    /// Returns the cell as text: its number if it is a plain or inferred one, and otherwise its
    /// original text.
    public String written() {
      return text.isEmpty() || state == State.INFERRED ? CsvWriter.plain(number) : text;
    }
  }

  private static final State[] STATES = State.values();
  private static final String[] NO_TEXTS = {};
  private static final int STATE_BITS = 4;

  /// Holds two elements per cell. The first has the cell's state in its lowest `STATE_BITS` bits,
  /// and its field above them. The second has the bits of the cell's number.
  private long[] slots;

  /// The text of each cell, or null. Most rows have none, so this array grows only when a text is
  /// added, and can be shorter than `size`.
  private String[] texts = NO_TEXTS;

  private int size;

  public Cells(int capacity) {
    slots = new long[2 * capacity];
  }

  public static Cells of(List<Cell> list) {
    var cells = new Cells(list.size());
    list.forEach(cell -> cells.add(cell.field(), cell.state(), cell.number(), cell.text()));
    return cells;
  }

  public void add(int field, State state, double number, String text) {
    if (2 * size == slots.length) {
      slots = Arrays.copyOf(slots, 2 * slots.length + 2);
    }
    slots[2 * size] = ((long) field << STATE_BITS) | state.code;
    slots[2 * size + 1] = Double.doubleToRawLongBits(number);
    if (!text.isEmpty()) {
      texts = size < texts.length ? texts : Arrays.copyOf(texts, slots.length / 2);
      texts[size] = text;
    }
    size++;
  }

  public int size() {
    return size;
  }

  public int field(int index) {
    return (int) (slots[2 * index] >> STATE_BITS);
  }

  public State state(int index) {
    return STATES[(int) slots[2 * index] & ((1 << STATE_BITS) - 1)];
  }

  public void setState(int index, State state) {
    slots[2 * index] = ((long) field(index) << STATE_BITS) | state.code;
  }

  /// Returns the number as it was read, even if the cell was dropped.
  public double number(int index) {
    return Double.longBitsToDouble(slots[2 * index + 1]);
  }

  /// The number if it is kept, and otherwise NaN.
  public double value(int index) {
    return state(index).kept() ? number(index) : Double.NaN;
  }

  public String text(int index) {
    return index < texts.length ? Objects.requireNonNullElse(texts[index], "") : "";
  }

  public Cell get(int index) {
    return new Cell(field(index), state(index), number(index), text(index));
  }

  /// Returns the first cell of `field` that was not dropped.
  public Optional<Cell> find(int field) {
    for (int i = 0; i < size; i++) {
      if (field(i) == field && state(i).kept()) {
        return Optional.of(get(i));
      }
    }
    return Optional.empty();
  }

  public List<Cell> list() {
    var all = new Cell[size];
    Arrays.setAll(all, this::get);
    return List.of(all);
  }

  /// Adds one cell to its field's statistics. A text cell counts as a missing number there.
  public void countIn(int index, ChannelCounter counter) {
    switch (state(index)) {
      case VALUE, INFERRED -> counter.add(number(index));
      case FLAGGED -> {
        counter.add(number(index));
        counter.countFlagged();
      }
      case MISSING, TEXT -> counter.countMissing(1);
      case NO_SIGNAL, IMPOSSIBLE, NOT_A_NUMBER, OFF_SCALE -> counter.countDropped();
    }
  }

  /// Returns an upper estimate of this object's size on the heap, which also bounds the number of
  /// bytes that [#write] writes.
  public int heapBytes() {
    // Allow 48 bytes of overhead per object, and 3 bytes per character, the most that UTF-8 needs.
    int bytes = 48 + Long.BYTES * slots.length;
    for (int i = 0; i < texts.length; i++) {
      bytes += 48 + 3 * text(i).length();
    }
    return bytes;
  }

  /// Serializes the number of cells, and then for each cell:
  ///
  /// 1. Its field, as a `short`.
  /// 2. One byte with twice the state's code, plus 1 if the number fits a `float` exactly.
  /// 3. Its number, as a `float` or a `double`.
  /// 4. Its text, if its state is one that has text.
  public void write(ByteBuffer out) {
    out.putShort((short) size);
    for (int i = 0; i < size; i++) {
      double number = number(i);
      boolean fitsFloat = (float) number == number;
      out.putShort((short) field(i)).put((byte) (state(i).code * 2 + (fitsFloat ? 1 : 0)));
      if (fitsFloat) {
        out.putFloat((float) number);
      } else {
        out.putDouble(number);
      }
      if (hasText(state(i))) {
        writeText(out, text(i));
      }
    }
  }

  public static Cells read(ByteBuffer in) {
    int size = in.getShort();
    var cells = new Cells(size);
    while (cells.size < size) {
      int field = in.getShort();
      int code = in.get();
      State state = STATES[code / 2];
      cells.add(
          field,
          state,
          code % 2 == 1 ? in.getFloat() : in.getDouble(),
          hasText(state) ? readText(in) : "");
    }
    return cells;
  }

  private static boolean hasText(State state) {
    return switch (state) {
      case INFERRED, TEXT, NOT_A_NUMBER, OFF_SCALE -> true;
      case VALUE, FLAGGED, MISSING, NO_SIGNAL, IMPOSSIBLE -> false;
    };
  }

  public static void writeText(ByteBuffer out, String text) {
    byte[] bytes = text.getBytes(UTF_8);
    out.putInt(bytes.length).put(bytes);
  }

  public static String readText(ByteBuffer in) {
    byte[] bytes = new byte[in.getInt()];
    in.get(bytes);
    return new String(bytes, UTF_8);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Cells cells && list().equals(cells.list());
  }

  @Override
  public int hashCode() {
    return list().hashCode();
  }
}
