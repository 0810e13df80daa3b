package dev.millrace.analysis.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.analysis.io.CsvWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One row of a table after its checks.
///
/// @param labels the cells that identify it besides the time: those of the person, of the key, and
///   the channel when each measurement has its own row
/// @param cells those that are not empty
record Reading(String person, long micros, List<String> labels, long line, List<Cell> cells) {
  enum State {
    VALUE,
    FLAGGED,
    TEXT,
    MISSING,
    NO_SIGNAL,
    IMPOSSIBLE,
    NOT_A_NUMBER
  }

  /// The content of one field.
  ///
  /// @param value NaN for a text
  /// @param text only for a text
  record Cell(int field, State state, double value, String text) {
    boolean kept() {
      return state == State.VALUE || state == State.FLAGGED || state == State.TEXT;
    }

    String written() {
      return text.isEmpty() ? CsvWriter.plain(value) : text;
    }
  }

  private static final short SAME_NAMES = -1;
  private static final List<State> STATES = List.of(State.values());

  /// By person, time and key, and then by line.
  static Comparator<Reading> order(boolean lastLineFirst) {
    return (a, b) -> {
      int order = a.person.compareTo(b.person);
      order = order != 0 ? order : Long.compare(a.micros, b.micros);
      for (int i = 0; order == 0 && i < a.labels.size(); i++) {
        order = a.labels.get(i).compareTo(b.labels.get(i));
      }
      return order != 0
          ? order
          : lastLineFirst ? Long.compare(b.line, a.line) : Long.compare(a.line, b.line);
    };
  }

  /// An upper estimate of its size on the heap.
  long heapBytes() {
    long bytes = 160 + 3L * person.length();
    for (String label : labels) {
      bytes += 48 + 3L * label.length();
    }
    for (Cell cell : cells) {
      bytes += cell.text.isEmpty() ? 40 : 88 + 3L * cell.text.length();
    }
    return bytes;
  }

  /// Writes at most [#heapBytes].
  ///
  /// @param before the reading that was written last, whose names are not repeated
  void write(ByteBuffer out, @Nullable Reading before) {
    if (before != null && person.equals(before.person) && labels.equals(before.labels)) {
      out.putShort(SAME_NAMES);
    } else {
      out.putShort((short) labels.size());
      writeText(out, person);
      labels.forEach(label -> writeText(out, label));
    }
    out.putLong(micros).putLong(line).putShort((short) cells.size());
    for (Cell cell : cells) {
      out.put((byte) cell.field).put((byte) STATES.indexOf(cell.state));
      if (cell.state == State.TEXT || cell.state == State.NOT_A_NUMBER) {
        writeText(out, cell.text);
      } else {
        out.putDouble(cell.value);
      }
    }
  }

  static Reading read(ByteBuffer in, @Nullable Reading before) {
    int labelCount = in.getShort();
    String person;
    List<String> labels;
    if (before != null && labelCount == SAME_NAMES) {
      person = before.person;
      labels = before.labels;
    } else {
      person = readText(in);
      labels = new ArrayList<>(labelCount);
      while (labels.size() < labelCount) {
        labels.add(readText(in));
      }
    }
    long micros = in.getLong();
    long line = in.getLong();
    int cellCount = in.getShort();
    List<Cell> cells = new ArrayList<>(cellCount);
    while (cells.size() < cellCount) {
      int field = Byte.toUnsignedInt(in.get());
      State state = STATES.get(in.get());
      cells.add(
          state == State.TEXT || state == State.NOT_A_NUMBER
              ? new Cell(field, state, Double.NaN, readText(in))
              : new Cell(field, state, in.getDouble(), ""));
    }
    return new Reading(person, micros, labels, line, cells);
  }

  private static void writeText(ByteBuffer out, String text) {
    byte[] bytes = text.getBytes(UTF_8);
    out.putInt(bytes.length).put(bytes);
  }

  private static String readText(ByteBuffer in) {
    byte[] bytes = new byte[in.getInt()];
    in.get(bytes);
    return new String(bytes, UTF_8);
  }
}
