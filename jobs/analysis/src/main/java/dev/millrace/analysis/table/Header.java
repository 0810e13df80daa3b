package dev.millrace.analysis.table;

import dev.millrace.analysis.io.BadRecording;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Template;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The beginning of a table: its column names, and which of them say when, who and what.
///
/// @param lastLine the line of the names, or of the units under them
/// @param date -1 unless the date has a column of its own
/// @param channel -1 unless the table has one row for each measurement
/// @param unit -1 unless such a table has a column of units
record Header(
    List<Heading> headings,
    long lastLine,
    int time,
    int date,
    List<Integer> person,
    List<Integer> key,
    int channel,
    int value,
    int unit) {
  private static final int MOST_TITLE_ROWS = 50;
  private static final int MOST_COLUMNS = 256;
  private static final String TIME =
      "(?:elapsed|chart|local|utc|event|date(?:and)?)?time(?:stamp)?(?:utc|local|ms|s|sec|seconds|min)?"
          + "|t|ts|elapsed|epoch|(?:milli)?seconds?|secs?|minutes?|hours?|(?:uhr)?zeit(?:stempel)?|(?:recorded|measured)at";
  private static final String DATE = "date|datum|day";
  private static final String PERSON =
      "(?:patient|subject|person|pat|case|stay|participant|proband|volunteer|encounter)(?:id|no|nr|number|nummer|code|name)?|pid|mrn";

  /// These name persons only where their values repeat.
  private static final String MAYBE_PERSON =
      "(?:record|study|user|animal)?id|(?:full|last|sur)?name|room";

  private static final String DEVICE = "(?:device|bed|monitor)(?:id|no|number)?";
  private static final String CHANNEL =
      "(?:channel|param(?:eter)?|signal|sign|vital(?:sign)?|variable|measure(?:ment)?|metric|item)(?:name|type|id)?|label|type|name|code";

  /// Finds the header among the first rows of a table.
  ///
  /// @param rows not empty ones
  static Header find(String file, List<Rows.Line> rows, Template template) {
    int at = namesRow(file, rows, template);
    List<Heading> headings =
        new ArrayList<>(rows.get(at).cells().stream().map(Heading::of).toList());
    boolean units = at + 1 < rows.size() && isUnits(rows.get(at + 1).cells());
    if (units) {
      List<String> cells = rows.get(++at).cells();
      for (int i = 0; i < Math.min(cells.size(), headings.size()); i++) {
        headings.set(i, headings.get(i).withUnit(cells.get(i)));
      }
    }
    List<Rows.Line> data = rows.subList(at + 1, rows.size());
    while (headings.getLast().written().isEmpty()) {
      headings.removeLast();
    }
    if (headings.size() > MOST_COLUMNS) {
      throw new BadRecording(
          file, "it has more than 256 columns", "remove those that are not needed");
    }
    return new Roles(file, headings, data, template).header(rows.get(at).number());
  }

  /// The row with the most names and no number. One that names a time goes before all others.
  private static int namesRow(String file, List<Rows.Line> rows, Template template) {
    Optional<String> stated = template.clock().flatMap(Template.Timing::column);
    int best = -1;
    long bestScore = 0;
    for (int i = 0; i < Math.min(rows.size(), MOST_TITLE_ROWS); i++) {
      List<String> cells = rows.get(i).cells().stream().filter(cell -> !cell.isEmpty()).toList();
      if (cells.size() < 2 || cells.stream().anyMatch(Header::isValue)) {
        continue;
      }
      boolean timed =
          cells.stream()
              .map(Heading::of)
              .anyMatch(heading ->
                  stated.map(heading::is).orElseGet(() -> heading.matches(TIME + "|" + DATE)));
      long score = cells.size() + (timed ? Integer.MAX_VALUE : 0L);
      if (score > bestScore) {
        best = i;
        bestScore = score;
      }
    }
    if (best < 0) {
      throw new BadRecording(
          file,
          rows.isEmpty() ? "it is empty" : "no row has the names of two or more columns",
          "give a table with a header");
    }
    return best;
  }

  static boolean isValue(String cell) {
    return Numbers.isNumber(cell) || DateText.timeOfDay(cell) >= 0 || DateText.parse(cell) != null;
  }

  private static boolean isUnits(List<String> cells) {
    return cells.stream().noneMatch(Header::isValue)
        && (cells.stream().allMatch(cell -> cell.matches("-?"))
            || cells.stream()
                .anyMatch(cell -> cell.length() < 40 && Heading.knownUnit(cell).isPresent()));
  }

  /// Whether a column is neither time, person, key, channel, value nor unit.
  boolean isFree(int column) {
    return !List.of(time, date, channel, value, unit).contains(column)
        && !person.contains(column)
        && !key.contains(column);
  }

  /// Whether the name of the time's column says that it is in UTC.
  boolean inUtc() {
    return Column.fold(headings.get(time).written()).matches(".*(?:utc|gmt)(?:time(?:stamp)?)?");
  }

  String timeOf(List<String> cells) {
    return date < 0 ? cells.get(time) : cells.get(date) + " " + cells.get(time);
  }

  String name(int column) {
    String name = headings.get(column).name();
    return name.isEmpty() ? "column " + (column + 1) : name;
  }

  /// Whether a column only numbers the rows, so that two rows are the same although it differs.
  boolean numbersRows(int column) {
    return headings.get(column).matches("|id|index|row|rowid|no|nr|unnamed0");
  }

  private record Roles(
      String file, List<Heading> headings, List<Rows.Line> data, Template template) {
    Header header(long lastLine) {
      Optional<Template.Timing> clock = template.clock();
      int time = clock.flatMap(Template.Timing::column).map(this::stated).orElseGet(this::time);
      int date = clock.flatMap(Template.Timing::date).map(this::stated).orElseGet(() -> date(time));
      Optional<Template.Measurements> stated = template.measurements();
      int value =
          stated
              .map(it -> stated(it.value()))
              .orElseGet(() -> first("value|valuenum|val|wert|result|reading"));
      int channel =
          stated.map(it -> stated(it.channel())).orElseGet(() -> value < 0 ? -1 : first(CHANNEL));
      int unit =
          stated
              .flatMap(Template.Measurements::unit)
              .map(this::stated)
              .orElseGet(() -> first("units?|uom|valueuom|einheit"));
      List<Integer> person = template.person().stream().map(this::stated).toList();
      person = person.isEmpty() ? person(channel) : person;
      List<Integer> key =
          new ArrayList<>(
              template
                  .duplicates()
                  .map(it -> it.key().stream().map(this::stated).toList())
                  .orElseGet(() -> all(DEVICE)));
      key.removeAll(person);
      key.removeAll(List.of(time, date, channel));
      return new Header(
          headings,
          lastLine,
          time,
          date,
          person,
          key,
          channel,
          channel < 0 ? -1 : value,
          channel < 0 ? -1 : unit);
    }

    private int time() {
      int named = all(TIME).isEmpty() ? first(DATE) : first(TIME);
      return IntStream.concat(
              IntStream.of(named).filter(i -> i >= 0),
              IntStream.range(0, headings.size())
                  .filter(i ->
                      mostly(
                          i,
                          cell -> DateText.parse(cell) != null || DateText.timeOfDay(cell) >= 0)))
          .findFirst()
          .orElseThrow(() ->
              new BadRecording(
                  file, "no column has the time", "name it with --answer clock.column=NAME"));
    }

    private int date(int time) {
      return mostly(time, cell -> DateText.timeOfDay(cell) >= 0)
          ? IntStream.range(0, headings.size())
              .filter(i -> headings.get(i).matches(DATE))
              .findFirst()
              .orElse(-1)
          : -1;
    }

    private List<Integer> person(int channel) {
      if (!all(PERSON).isEmpty()) {
        return all(PERSON);
      }
      List<Integer> repeating =
          all(MAYBE_PERSON).stream()
              .filter(i -> i != channel && cells(i).distinct().count() * 2 <= cells(i).count())
              .filter(i -> cells(i).noneMatch(String::isEmpty))
              .filter(i -> all(DEVICE).isEmpty() || !headings.get(i).is("room"))
              .toList();
      return repeating.isEmpty() ? all(DEVICE) : repeating;
    }

    private Stream<String> cells(int column) {
      return data.stream()
          .filter(row -> column < row.cells().size())
          .map(row -> row.cells().get(column));
    }

    private boolean mostly(int column, Predicate<String> test) {
      return cells(column).limit(50).filter(test).count() * 2 > cells(column).limit(50).count();
    }

    private List<Integer> all(String names) {
      return IntStream.range(0, headings.size())
          .filter(i -> headings.get(i).matches(names))
          .boxed()
          .toList();
    }

    private int first(String names) {
      return all(names).stream().findFirst().orElse(-1);
    }

    private int stated(String name) {
      return IntStream.range(0, headings.size())
          .filter(i -> headings.get(i).is(name))
          .findFirst()
          .orElseThrow(() -> lacks(file, name));
    }
  }

  static BadRecording lacks(String file, String column) {
    return new BadRecording(
        file, "it has no column '" + column + "'", "use a template that fits the file");
  }
}
