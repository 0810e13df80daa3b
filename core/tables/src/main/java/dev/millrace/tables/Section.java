package dev.millrace.tables;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The layout of the rows under one header of a table file, which may have several headers. It
/// decides which rows fit the header, and maps their cells to the columns of the whole table.
///
/// @param columns the table column for each cell position
/// @param minCells the minimum cells per row, which is less than the number of columns if most rows
///   omit their last cells
/// @param paddedCells the number of cells that a row must have if it ends with extra empty cells,
///   or [#ANY] if any number of extra empty cells is accepted
/// @param tableWidth the number of columns under all headers together
/// @param inPlace whether the cells are already in the table's column order
record Section(
    List<Integer> columns, int minCells, int paddedCells, int tableWidth, boolean inPlace) {
  static final int ANY = -1;

  /// Returns the section under the first header. An unnamed column is included if it has content.
  ///
  /// The layout is inferred from the first data rows, up to the next row that looks like a header
  /// because it has several cells but no number or time.
  static Section first(TableStart start, Dialect dialect) {
    List<List<String>> rows = start.data().stream().map(Rows.Line::cells).toList();
    List<List<String>> sectionRows =
        rows.stream()
            .takeWhile(cells -> cells.size() < 2 || cells.stream().anyMatch(TableStart::isValue))
            .toList();
    int usualCellCount =
        TableStart.mode((sectionRows.isEmpty() ? rows : sectionRows).stream().mapToInt(List::size));
    int headerCellCount = start.names().isEmpty() ? usualCellCount : start.names().size();
    // The number of columns is set by the last non-empty cell, either in the header or in a row
    // that has as many cells as the header.
    int width =
        Math.max(
            TableStart.filledWidth(start.names()),
            sectionRows.stream()
                .filter(cells -> cells.size() == headerCellCount)
                .mapToInt(TableStart::filledWidth)
                .max()
                .orElse(1));
    // If most rows really have more cells than the header, their extra cells become columns too.
    if (!start.names().isEmpty() && hasMoreCells(sectionRows, width, dialect)) {
      int widestRow = sectionRows.stream().mapToInt(TableStart::filledWidth).max().orElseThrow();
      return new Section(
          IntStream.range(0, widestRow).boxed().toList(), width, ANY, widestRow, true);
    }
    // `padded` counts the rows that have the usual number of cells and nothing beyond the last
    // column. `shorter` counts the rows that have too few cells, but more than one.
    long padded =
        sectionRows.stream()
            .filter(
                cells -> cells.size() == usualCellCount && TableStart.filledWidth(cells) <= width)
            .count();
    long shorter =
        sectionRows.stream().filter(cells -> cells.size() < width && cells.size() > 1).count();
    // `minCells`: if most rows, and at least three, are shorter than the header, accept any row
    // with two cells or more.
    //
    // `paddedCells`: extra empty cells at the end of a row are normally harmless. In a
    // comma-separated file, however, they may mean that a decimal comma has shifted the cells. Such
    // a file may have them only if 90% of its rows have the same number of them. Otherwise the
    // value is `width`, which allows none.
    return new Section(
        IntStream.range(0, width).boxed().toList(),
        shorter * 2 > sectionRows.size() && shorter > 2 ? 2 : width,
        !dialect.separatedBy(",")
            ? ANY
            : padded * 10 >= sectionRows.size() * 9L ? usualCellCount : width,
        width,
        true);
  }

  /// Whether most rows have more cells than the header, and no decimal comma can be the cause.
  ///
  /// For example, under the header `time,temp`, the row `1,36,6` may just have a decimal comma. The
  /// row `1,36.6,72` has a decimal point, so it really has an extra cell.
  private static boolean hasMoreCells(List<List<String>> rows, int width, Dialect dialect) {
    return rows.stream().filter(cells -> TableStart.filledWidth(cells) > width).count() * 2
            > rows.size()
        && (!dialect.separatedBy(",")
            || dialect.decimal().equals(Optional.of("point"))
            || rows.stream()
                .flatMap(List::stream)
                .anyMatch(cell -> cell.indexOf('.') >= 0 && Numbers.isNumber(cell)));
  }

  Section inTableOf(int width) {
    return new Section(columns, minCells, paddedCells, width, inPlace && width == tableWidth);
  }

  /// Whether a row has more cells than the header allows. Extra cells are allowed only if they are
  /// all empty, and the row's length agrees with `paddedCells`.
  boolean tooLong(List<String> cells) {
    return cells.size() > columns.size()
        && !((paddedCells == ANY || cells.size() == paddedCells)
            && TableStart.filledWidth(cells) <= columns.size());
  }

  /// Returns the cells in the table's column order, or null if the row doesn't fit this header.
  @Nullable List<String> arrange(List<String> cells) {
    if (cells.size() < minCells || tooLong(cells)) {
      return null;
    }
    if (inPlace && cells.size() >= tableWidth) {
      return cells;
    }
    List<String> arranged = new ArrayList<>(Collections.nCopies(tableWidth, ""));
    for (int i = 0; i < Math.min(cells.size(), columns.size()); i++) {
      arranged.set(columns.get(i), cells.get(i));
    }
    return arranged;
  }
}
