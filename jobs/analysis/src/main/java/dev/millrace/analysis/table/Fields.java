package dev.millrace.analysis.table;

import dev.millrace.analysis.io.BadRecording;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Template;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// The signs and other columns of one table, each with its rules and its number. Not thread-safe.
final class Fields {
  private static final int MOST = 256;

  private final String file;
  private final Template template;
  private final Consumer<String> warnings;
  private final List<Column> columns = new ArrayList<>();

  Fields(String file, Template template, Consumer<String> warnings) {
    this.file = file;
    this.template = template;
    this.warnings = warnings;
  }

  List<Column> all() {
    return columns;
  }

  Column get(int field) {
    return columns.get(field);
  }

  /// The number of the field with this name, or -1.
  int find(String name) {
    String folded = Column.fold(name);
    return IntStream.range(0, columns.size())
        .filter(i -> Column.fold(get(i).name()).equals(folded))
        .findFirst()
        .orElse(-1);
  }

  /// The template's rules for a heading, in the unit of the file.
  ///
  /// @param type of a column that the template does not have
  Column rules(Heading heading, Column.Type type) {
    Optional<Column> whole = template.column(heading.written());
    Optional<Column> found = whole.or(() -> template.column(heading.name()));
    if (found.isEmpty()) {
      return heading
          .withUnitFromName()
          .filter(split -> template.column(split.name()).isPresent())
          .map(split -> rules(split, type))
          .orElseGet(() -> Column.plain(heading.name(), heading.unit(), type));
    }
    Column column = found.get();
    Optional<String> unit = heading.unit().flatMap(Heading::knownUnit);
    Optional<String> expected = column.unit().flatMap(Heading::knownUnit);
    if (unit.isEmpty() || expected.isEmpty() || unit.equals(expected)) {
      return column.as(column.name(), column.unit().or(heading::unit), limit -> limit);
    }
    if (unit.get().equals("°f") && expected.get().equals("°c")) {
      return column.as(
          column.name(), Optional.of("°F"), celsius -> Math.round(celsius * 180 + 3200) / 100.0);
    }
    warnings.accept(
        column.name()
            + " is in "
            + heading.unit().orElseThrow()
            + " and not in "
            + column.unit().orElseThrow()
            + ", so its range and its limits are not checked");
    return Column.plain(column.name(), heading.unit(), type);
  }

  /// Adds a field, with a number after its name when that is taken.
  int add(Column column) {
    if (columns.size() == MOST) {
      throw new BadRecording(
          file, "it has more than 256 channels", "check which column names them");
    }
    String name = column.name();
    for (int i = 2; find(name) >= 0; i++) {
      name = column.name() + " #" + i;
    }
    columns.add(column.as(name, column.unit(), limit -> limit));
    return columns.size() - 1;
  }

  /// Names the signs in which an impossible value would go unnoticed.
  void warnOfMissingRules() {
    List<String> names =
        columns.stream()
            .filter(column -> column.numeric() && column.min().isEmpty() && column.max().isEmpty())
            .map(Column::name)
            .filter(name -> template.column(name).isEmpty())
            .toList();
    if (!names.isEmpty()) {
      warnings.accept(
          "the template has no rules for "
              + String.join(", ", names)
              + ", so no value is dropped there, and none counts for NEWS2: rename them, or add them to a template");
    }
  }

  void checkRequired() {
    for (Column column : template.columns()) {
      if (column.required().orElse(false) && find(column.name()) < 0) {
        throw Header.lacks(file, column.name());
      }
    }
  }
}
