package dev.millrace.analysis.table;

import dev.millrace.analysis.template.Template;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Warns of columns that the template does not know, and that seem to matter for the result.
final class UnusedColumns {
  private static final Pattern PRESSURES = Pattern.compile("\\d{2,3} ?/ ?\\d{2,3}.*");

  private UnusedColumns() {}

  /// @param sample rows that have a cell for each column
  static void warn(
      Header header, Template template, List<Rows.Line> sample, Consumer<String> warnings) {
    for (int i = 0; i < header.headings().size(); i++) {
      int column = i;
      if (!header.isFree(column) || template.column(header.name(column)).isPresent()) {
        continue;
      }
      List<String> cells = sample.stream().map(row -> row.cells().get(column)).toList();
      if (cells.stream().anyMatch(PRESSURES.asMatchPredicate())) {
        warnings.accept(
            header.name(column)
                + " has two values in a cell, and is not analysed: split it into the columns SBP and DBP");
      } else if (header.person().isEmpty()
          && mayNamePersons(header.headings().get(column), cells)) {
        warnings.accept(
            "all rows count as those of one person: if "
                + header.name(column)
                + " names persons, add --answer 'person="
                + header.name(column)
                + "'");
      }
    }
  }

  /// Whether each row has one of a few labels.
  private static boolean mayNamePersons(Heading heading, List<String> cells) {
    Set<String> labels = Set.copyOf(cells);
    return labels.size() > 1
        && labels.size() * 2 <= cells.size()
        && !labels.contains("")
        && (heading.matches(".*(?:id|no|nr|number|code)")
            || labels.stream().noneMatch(Numbers::isNumber));
  }
}
