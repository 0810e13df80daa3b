package dev.millrace.tables;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;

/// The cells of a text row that contains no quotes. Strings are created only on demand, because
/// most cells are read as numbers.
public final class PlainCells extends AbstractList<String> implements RandomAccess {
  private final String row;

  /// For each cell, the index in `row` just after its last character.
  private int[] ends = new int[8];

  private int size;

  PlainCells(String row, char separator) {
    this.row = row;
    for (int at = 0; at < row.length(); at++) {
      if (row.charAt(at) == separator) {
        ends[size++] = at;
        ends = size == ends.length ? Arrays.copyOf(ends, 4 * size) : ends;
      }
    }
    ends[size++] = row.length();
  }

  /// Parses a cell as a number, or returns NaN. It accepts any row, but avoids creating a string
  /// for a `PlainCells` row.
  public static double number(List<String> cells, int index, char mark) {
    double number =
        cells instanceof PlainCells plain
            ? Numbers.parse(plain.row, plain.start(index), plain.ends[index], mark)
            : Double.NaN;
    // The fast path sees the untrimmed text, so if it fails, try again with the trimmed cell.
    return Double.isNaN(number) ? Numbers.parse(cells.get(index), mark) : number;
  }

  /// Whether a cell equals `text`. It accepts any row, but avoids creating a string when a
  /// `PlainCells` row matches.
  public static boolean cellEquals(List<String> cells, int index, String text) {
    return (cells instanceof PlainCells plain
            && plain.ends[index] - plain.start(index) == text.length()
            && plain.row.startsWith(text, plain.start(index)))
        || cells.get(index).equals(text);
  }

  private int start(int index) {
    return index == 0 ? 0 : ends[index - 1] + 1;
  }

  @Override
  public String get(int index) {
    return Rows.trim(written(index));
  }

  String written(int index) {
    return row.substring(start(Objects.checkIndex(index, size)), ends[index]);
  }

  @Override
  public int size() {
    return size;
  }
}
