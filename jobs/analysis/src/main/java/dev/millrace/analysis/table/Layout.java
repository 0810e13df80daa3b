package dev.millrace.analysis.table;

import dev.millrace.analysis.io.BadRecording;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Template;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// All that must be known of a table before its first row is analysed.
///
/// @param fieldOfColumn -1 for a column that is not a field
/// @param decimal absent when it is in doubt, as `timeFormat`
/// @param lead the field with the ECG; -1 for vital signs
record Layout(
    Header header,
    Evidence evidence,
    Fields fields,
    List<Integer> fieldOfColumn,
    Optional<String> decimal,
    Optional<String> timeFormat,
    int lead,
    SampleClock sampling) {
  private static final int SAMPLE_ROWS = 2000;
  private static final long SAMPLE_CHARS = 1 << 20;
  private static final double LOWEST_ECG_RATE = 50;
  private static final List<String> LEADS =
      List.of("(?:ecg|ekg|lead)?(?:ml)?ii", "(?:ecg|ekg).*", "(?:lead)?(?:i|iii|v[1-6]?|av[rlf])");

  /// Reads the first rows, and more only while they leave something open.
  static Layout detect(
      String file, Rows.Opener table, Template template, Consumer<String> warnings, Runnable check)
      throws IOException {
    List<Rows.Line> sample = new ArrayList<>();
    Header header;
    Evidence evidence;
    try (Rows rows = table.open()) {
      long chars = 0;
      Rows.Line row;
      while (sample.size() < SAMPLE_ROWS
          && chars < SAMPLE_CHARS
          && (row = nextFilled(rows, check)) != null) {
        sample.add(row);
        chars += row.text().length();
      }
      header = Header.find(file, sample, template);
      long lastLine = header.lastLine();
      sample.removeIf(line -> line.number() <= lastLine);
      evidence = new Evidence(header, template, table.dialect(), sample);
      while (!evidence.settled() && (row = nextFilled(rows, check)) != null) {
        evidence.add(row);
      }
    }
    Optional<String> decimal = evidence.decimal();
    Optional<String> format = evidence.timeFormat(warnings);
    SampleClock sampling =
        format.isEmpty()
            ? new SampleClock(0, 0)
            : SampleClock.of(
                header,
                sample.stream().filter(evidence::fits).toList(),
                clock(file, header, template, format.get(), decimal));
    int lead = leadColumn(file, header, template, sampling.perSecond());
    UnusedColumns.warn(header, template, sample.stream().filter(evidence::fits).toList(), warnings);
    Fields fields = new Fields(file, template, warnings);
    List<Integer> fieldOfColumn = new ArrayList<>();
    for (int i = 0; i < header.headings().size(); i++) {
      fieldOfColumn.add(
          header.isFree(i) ? fields.add(rules(header, i, evidence, fields, lead >= 0)) : -1);
    }
    return new Layout(
        header,
        evidence,
        fields,
        fieldOfColumn,
        decimal,
        format,
        lead < 0 ? -1 : fieldOfColumn.get(lead),
        sampling);
  }

  /// Whether the table has waves, whose times may be rounded.
  boolean fast() {
    return sampling.perSecond() >= LOWEST_ECG_RATE && header.channel() < 0;
  }

  /// The next row that is not empty, or null.
  static Rows.@Nullable Line nextFilled(Rows rows, Runnable check) throws IOException {
    for (Rows.Line row = rows.next(); row != null; row = rows.next()) {
      if (row.number() % 1024 == 0) {
        check.run();
      }
      if (!row.blank()) {
        return row;
      }
    }
    return null;
  }

  private static Column rules(
      Header header, int column, Evidence evidence, Fields fields, boolean waves) {
    Heading heading = header.headings().get(column);
    if (header.channel() >= 0 || header.numbersRows(column)) {
      return Column.plain(header.name(column), heading.unit(), Column.Type.TEXT);
    }
    Column rules =
        fields.rules(heading, evidence.numeric(column) ? Column.Type.NUMBER : Column.Type.TEXT);
    // Next to an ECG, RESP is the wave of breathing and not its rate.
    return waves && rules.news2().equals(Optional.of(Column.Parameter.RESPIRATION))
        ? Column.plain(rules.name(), heading.unit(), Column.Type.NUMBER)
        : rules;
  }

  static TimeReader clock(
      String file, Header header, Template template, String format, Optional<String> decimal) {
    return new TimeReader(
        file,
        format,
        template.clock().flatMap(Template.Timing::zone),
        header.inUtc(),
        mark(decimal));
  }

  static char mark(Optional<String> decimal) {
    return decimal.orElse("point").equals("comma") ? ',' : '.';
  }

  private static int leadColumn(String file, Header header, Template template, double rate) {
    Optional<Template.Method> method = template.method();
    boolean asked = method.equals(Optional.of(Template.Method.ECG));
    if (method.isPresent() && !asked) {
      return -1;
    }
    List<Integer> free =
        IntStream.range(0, header.headings().size()).filter(header::isFree).boxed().toList();
    Optional<Integer> lead =
        template.lead().isPresent()
            ? free.stream()
                .filter(i -> header.headings().get(i).is(template.lead().orElseThrow()))
                .findFirst()
            : LEADS.stream()
                .flatMap(
                    names -> free.stream().filter(i -> header.headings().get(i).matches(names)))
                .findFirst()
                .or(() ->
                    asked && free.size() == 1 ? Optional.of(free.getFirst()) : Optional.empty());
    boolean usable = lead.isPresent() && rate >= LOWEST_ECG_RATE && header.channel() < 0;
    if (asked && !usable) {
      throw new BadRecording(
          file,
          "no column has a lead of an ECG with 50 or more samples per second",
          "name it with --answer algorithm.lead=NAME, or use the template 'vitals'");
    }
    return usable ? lead.orElseThrow() : -1;
  }

  /// The template with all that was found written out.
  Template complete(Template given, Template.Dialect dialect) {
    List<Column> columns = new ArrayList<>(fields.all());
    if (header.channel() >= 0) {
      columns = given.columns();
    }
    return new Template(
        1,
        given.name(),
        Optional.of(
            new Template.Dialect(
                dialect.separator(), decimal, dialect.encoding(), dialect.sheet())),
        Optional.of(
            new Template.Timing(
                name(header.time()),
                name(header.date()),
                timeFormat,
                given.clock().flatMap(Template.Timing::zone))),
        name(header.channel())
            .map(channel ->
                new Template.Measurements(
                    channel, header.name(header.value()), name(header.unit()))),
        header.person().stream().map(header::name).toList(),
        columns,
        given.missing(),
        given
            .duplicates()
            .or(() ->
                Optional.of(
                    new Template.Duplicates(
                        header.key().stream().map(header::name).toList(),
                        Optional.of(Template.Conflict.FIRST)))),
        given.algorithm(),
        Optional.of(given.damageThreshold()));
  }

  private Optional<String> name(int column) {
    return column < 0 ? Optional.empty() : Optional.of(header.headings().get(column).name());
  }
}
