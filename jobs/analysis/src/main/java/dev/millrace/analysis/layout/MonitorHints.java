package dev.millrace.analysis.layout;

import dev.millrace.analysis.ecg.LeadNames;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.NameWords;
import dev.millrace.analysis.template.Template;
import dev.millrace.analysis.template.Units;
import dev.millrace.tables.HeaderHints;
import java.util.Optional;
import java.util.regex.Pattern;

/// Tells the header detection which column names and units are typical of patient monitor tables.
record MonitorHints(Template template) implements HeaderHints {
  private static final Pattern ANY_TIME = Pattern.compile("(?:date)?time(?:stamp)?|zeit");

  /// Whether `name` is that of the time column: the one set in the template, or else any recognized
  /// name for a time or date.
  @Override
  public boolean expects(String name) {
    Heading heading = Heading.of(name);
    return template
        .clock()
        .flatMap(Template.Timing::column)
        .map(heading::hasName)
        .orElseGet(() ->
            TimeColumns.hasPlainName(heading)
                || (heading.words().understood()
                    && heading.words().has(NameWords.Term.TIME, NameWords.Term.DATE)));
  }

  @Override
  public boolean isMeasurement(String name) {
    Heading heading = Heading.of(name).withUnitFromName();
    return template.column(heading.name()).isPresent() || LeadNames.isLead(heading.name());
  }

  @Override
  public boolean isUnit(String cell) {
    return Units.canonical(cell).isPresent();
  }

  /// Returns a normalized form of a column's name and unit, so that different spellings of the same
  /// column compare as equal.
  @Override
  public String key(String name) {
    Heading heading = Heading.of(name);
    Optional<Column> listed = template.findByNameOrAlias(heading.name());
    return (heading.matches(ANY_TIME)
            ? "time"
            : Column.normalizeName(listed.map(Column::name).orElse(heading.name())))
        + heading
            .unit()
            .or(() -> listed.flatMap(Column::unit))
            .map(unit -> " " + Units.comparisonKey(unit))
            .orElse("");
  }
}
