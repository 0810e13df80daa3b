package dev.millrace.analysis.layout;

import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.template.Age;
import dev.millrace.tables.Rows;
import dev.millrace.tables.Table;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/// Finds the ages that a table states in its title, in a column or as a kind of measurement, and
/// reports each person for whom the template's limits are not meant. Not thread-safe.
public final class StatedAges {
  private final Layout layout;
  private final Findings findings;

  /// The last cell that was examined, by person and column name. Most rows repeat it.
  private final Map<List<String>, String> lastCells = new HashMap<>();

  /// @param findings must already have the table's persons
  public StatedAges(Layout layout, Findings findings) {
    this.layout = layout;
    this.findings = findings;
  }

  /// Checks all ages. The rows are read again only if a column or a measurement is named like an
  /// age.
  ///
  /// @param personOf returns the name of the person in a row
  public void check(Function<List<String>, String> personOf, Runnable checkCancelled)
      throws IOException {
    Age.inLines(
            layout.table().start().title().stream().map(Rows.Line::text).toList(),
            findings.firstDay(""))
        .ifPresent(age -> report("", age));
    Header header = layout.header();
    Map<Integer, String> columns = new HashMap<>();
    for (int column : header.unassignedColumns()) {
      ageName(layout.scan().sample().heading(column)).ifPresent(name -> columns.put(column, name));
    }
    Map<Header.Item, String> items = new HashMap<>();
    for (Header.Item item : layout.fields().ofItems().keySet()) {
      ageName(Heading.of(item.name()).withUnit(item.unit()))
          .ifPresent(name -> items.put(item, name));
    }
    if (columns.isEmpty() && items.isEmpty()) {
      return;
    }
    Set<String> persons = Set.copyOf(findings.personNames());
    try (Table.Cursor rows = layout.table().open(checkCancelled)) {
      for (Table.Row row; (row = rows.next()) != null; ) {
        List<String> cells = row.cells();
        if (cells == null) {
          continue;
        }
        // A table of waveforms has no persons in the report.
        String person = persons.isEmpty() ? "" : personOf.apply(cells);
        if (persons.isEmpty() || persons.contains(person)) {
          columns.forEach((column, name) -> check(person, name, cells.get(column)));
          String item = items.isEmpty() ? null : items.get(header.item(cells));
          if (item != null) {
            check(person, item, cells.get(header.value()));
          }
        }
      }
    }
  }

  /// Returns a heading's name followed by its unit, if it is that of an age.
  private Optional<String> ageName(Heading written) {
    Heading heading = written.withStatedUnit(layout.template());
    return Optional.of(heading.name() + " " + heading.unit().orElse("")).filter(Age::isStatedBy);
  }

  private void check(String person, String name, String cell) {
    if (!cell.isEmpty()
        && !cell.equals(lastCells.put(List.of(person, name), cell))
        && !layout.template().missing().contains(cell)) {
      Age.of(name, cell, findings.firstDay(person)).ifPresent(age -> report(person, age));
    }
  }

  private void report(String person, Age age) {
    age.mismatchWith(layout.template()).ifPresent(text -> findings.obstacle(person, text));
  }
}
