package dev.millrace.cli.show;

import dev.millrace.base.Check;
import java.util.ArrayList;
import java.util.List;

/// A table with aligned columns. The last column is not padded.
public final class Table {
  private static final String RIGHT_ALIGN_PREFIX = ">";

  /// The number of rows after which a table is printed in parts, if [#inBatches] was called.
  private static final int BATCH_ROWS = 10_000;

  private final int[] widths;
  private final List<List<String>> rows = new ArrayList<>();
  private final List<Boolean> rightAligned = new ArrayList<>();
  private boolean batched;

  /// Creates a table with these columns. A `>` at the beginning of a heading aligns the column to
  /// the right, and is not shown.
  public Table(String... headings) {
    widths = new int[headings.length];
    List<String> shown = new ArrayList<>();
    for (String heading : headings) {
      boolean right = heading.startsWith(RIGHT_ALIGN_PREFIX);
      rightAligned.add(right);
      shown.add(right ? heading.substring(RIGHT_ALIGN_PREFIX.length()) : heading);
    }
    rows.add(shown);
  }

  /// Adds a row. It must have one cell for each heading.
  public void row(Object... cells) {
    Check.that(cells.length == rightAligned.size(), "%d cells", cells.length);
    List<String> row = new ArrayList<>(cells.length);
    for (Object cell : cells) {
      row.add(Printable.of(cell.toString()));
    }
    rows.add(row);
  }

  /// Lets a long listing be printed in parts, so that it needs little memory. Later rows can make a
  /// column wider.
  public Table inBatches() {
    batched = true;
    return this;
  }

  /// Writes the rows so far, if they fill a batch.
  public void printWhenFull(StandardOutput out) {
    if (batched && rows.size() >= BATCH_ROWS) {
      print(out);
    }
  }

  /// Writes the headings and rows that were not written yet.
  public void print(StandardOutput out) {
    int columns = rightAligned.size();

    for (List<String> row : rows) {
      for (int i = 0; i < columns; i++) {
        widths[i] = Math.max(widths[i], row.get(i).length());
      }
    }
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < columns; i++) {
        String cell = row.get(i);
        int padding = widths[i] - cell.length();
        boolean right = rightAligned.get(i);
        line.repeat(' ', right ? padding : 0).append(cell);
        if (i < columns - 1) {
          line.repeat(' ', right ? 2 : padding + 2);
        }
      }
      out.line(line.toString());
    }
    rows.clear();
  }
}
