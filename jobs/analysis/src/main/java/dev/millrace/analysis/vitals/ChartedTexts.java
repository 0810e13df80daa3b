package dev.millrace.analysis.vitals;

import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.template.AncillaryColumns;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.OxygenUnit;
import dev.millrace.analysis.template.Template;
import dev.millrace.base.ShellWords;
import dev.millrace.base.Text;
import dev.millrace.tables.Numbers;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Scans the columns that staff or monitors fill in alongside a person's vital signs. It looks for
/// critical alarms such as "asystole" in alarm and note columns, and for the highest oxygen flow in
/// oxygen supply columns. Other text that may report something abnormal can't be graded, and
/// becomes a [#doubt]. A *field* is the index of a column. Not thread-safe.
public final class ChartedTexts {
  /// Matches the names of alarm and note columns.
  private static final Pattern NOTES =
      Pattern.compile(
          ".*(?:alarm|alert|event|rhythm|arrhyth|note|comment|remark|message|status|annotation).*");

  /// The words for a critical alarm, with their abbreviations: asystole, ventricular fibrillation
  /// or tachycardia, apnoea (but not sleep apnoea), cardiac arrest and code blue.
  private static final Pattern CRITICAL =
      Pattern.compile(
          "(?i)\\b(?:asy(?:s|stol[ei]e?)?|v(?:ent(?:ricular)?)?[-. ]*(?:fib|tach)\\w*|vf|(?:ns|p)?vt(?!\\W{0,2}\\d{3})|torsades?|(?<!sleep[- ])apn(?:o?ea|oe)?|cardiac arrest|code blue)\\b");

  /// The words that may report something abnormal in any text column.
  private static final Pattern WORRYING =
      Pattern.compile(
          CRITICAL.pattern()
              + "|\\b(?:s?vt|a[- ]?fib|(?-i:AF|PEA)|fibrillat\\w*|flutter|\\w*flimmern|brady\\w*|tachy\\w*|(?:av|heart)[- ]block"
              + "|(?:bi|tri)gemin\\w*|n?stemi|cpr|resuscitat\\w*|seizures?|unresponsive|unconscious|collapsed?|cyano\\w*"
              + "|hypo(?:tens|glyc|x|therm)\\w*|desat\\w*|anuri\\w*|sepsis|critical|abnormal)\\b");

  /// A quick test that spares times and numbers the search for `WORRYING`.
  private static final Pattern WORD = Pattern.compile("[a-zA-Z]{2}");

  /// Matches the names of columns that state the heart's rhythm.
  private static final Pattern RHYTHM_COLUMN =
      Pattern.compile(".*(?:rh?ythm|ritmo|ectop).*|e[ck]g");

  /// Matches the cells of such a column that report nothing abnormal.
  private static final Pattern NORMAL_RHYTHM =
      Pattern.compile(
          "(?iu)(?:\\W|n?sr|sinus\\w*(?<!cardia|kardie)|normal|regular|rh?ythm\\w*|ok|none|no|nan|n/?a|null|false|0)*+");

  /// The words for a cardiac arrest. A bare "fibrillation" counts unless it is called atrial.
  private static final Pattern ARREST =
      Pattern.compile(
          "(?i)\\b(?:asy(?:s|stol\\w*)?|v(?:ent(?:ricular)?)?[-. ]*fib\\w*|vf\\w*"
              + "|(?<!\\b(?:a|atrial)[-. ]{1,2})fib(?:rillat\\w*)?|defib(?:rillat(?:ed|ion))?"
              + "|(?:cardiac |respiratory )?arrest\\w*|code blue)\\b");

  /// The words that may stand between a negation and an alarm word, as in "no episodes of
  /// asystole". Any other word ends the negation, so "no pulse asystole" does not deny the
  /// asystole. `oder` is German for "or", and `vt`, `svt`, `nsvt` and `af` are arrhythmias.
  private static final String WORDS_WITHIN_NEGATION =
      "(?:any|further|more|new|episodes?|signs?|runs?|evidence|of|in|n?or|oder|n?s?vt|af|pauses|ectopy|"
          + CRITICAL.pattern()
          + ")";

  /// Matches the end of the text before an alarm word if it negates that word, as `no` or `history
  /// of` does.
  private static final Pattern DENIED =
      Pattern.compile(
          "(?i)\\b(?:no|not|nil|without|denie[sd]|keine?|history|hx|h/o|(?:seen|signed|checked) by) (?:"
              + WORDS_WITHIN_NEGATION
              + "[ /]+)*$");

  /// Matches the text after an alarm word if it negates that word or describes a monitor setting,
  /// as in `asystole: none` or `apnea alarm delay`.
  private static final Pattern DENIED_AFTER =
      Pattern.compile(
          "(?i)[:=] ?(?:none|no|nil|0) *(?:$|[,;])| (?:alarm )?(?:limit|delay|set to)\\b");

  /// How much of a cell the report quotes. A negation is also searched for only this far before an
  /// alarm word.
  private static final int SHOWN_CHARS = 40;

  private final List<Column> columns;
  private final Timeline timeline;
  private final BitSet noteFields = new BitSet();
  private final BitSet oxygenFields = new BitSet();
  private final BitSet textFields = new BitSet();
  private final BitSet rhythmFields = new BitSet();
  private final List<OxygenUnit> units;
  private final BitSet fieldsWithAlarm = new BitSet();
  private final BitSet fieldsWithText = new BitSet();

  /// The last text that was checked in each field. Most rows repeat it, and can then be skipped. An
  /// alarm's text isn't stored here, because every cell with an alarm is counted.
  private final String[] lastCheckedText;

  private Optional<Report.Quote> alarm = Optional.empty();
  private Optional<String> doubt = Optional.empty();
  private OxygenSupply oxygen = new OxygenSupply();

  ChartedTexts(List<Column> columns, Template template, Timeline timeline) {
    this.columns = columns;
    this.timeline = timeline;
    this.lastCheckedText = new String[columns.size()];
    this.units = columns.stream().map(OxygenUnit::of).toList();
    for (int field = 0; field < columns.size(); field++) {
      Column column = columns.get(field);
      noteFields.set(field, hasNotes(column));
      textFields.set(
          field,
          column.news2().isEmpty()
              && !template.ignores(column.name())
              && (hasNotes(column) || !AncillaryColumns.hasNames(column.name())));
      rhythmFields.set(field, RHYTHM_COLUMN.matcher(Column.normalizeName(column.name())).matches());
      oxygenFields.set(field, column.news2().equals(Optional.of(Column.Parameter.OXYGEN)));
    }
  }

  /// Whether a column holds alarms or notes. It doesn't if it supplies a parameter of NEWS2 (the
  /// National Early Warning Score), such as the pulse or the oxygen supply.
  private static boolean hasNotes(Column column) {
    return column.news2().isEmpty() && NOTES.matcher(Column.normalizeName(column.name())).matches();
  }

  /// Whether a text mentions asystole, a ventricular arrhythmia or apnoea without negating it.
  public static boolean mentionsAlarm(String text) {
    return firstAffirmed(CRITICAL, text).isPresent();
  }

  /// Whether the text of an alarm mentions a cardiac arrest without negating it.
  public static boolean mentionsArrest(String alarm) {
    return firstAffirmed(ARREST, alarm).isPresent();
  }

  /// Shortens the text of an alarm for the report. The alarm's severity is later judged from this
  /// excerpt, so if a long note mentions an arrest only after the first `SHOWN_CHARS` characters,
  /// the excerpt starts at that mention.
  static String excerpt(String alarm) {
    String beginning = Text.printable(alarm, SHOWN_CHARS);
    if (mentionsArrest(beginning)) {
      return beginning;
    }
    return firstAffirmed(ARREST, alarm)
        .map(word -> "…" + Text.printable(alarm.substring(word.start()), SHOWN_CHARS))
        .orElse(beginning);
  }

  /// Returns the first match of `terms` that the words around it don't negate.
  private static Optional<MatchResult> firstAffirmed(Pattern terms, String text) {
    String words = text.replace('_', ' ');
    return terms
        .matcher(words)
        .results()
        .filter(word ->
            !DENIED
                    .matcher(words)
                    .region(Math.max(0, word.start() - SHOWN_CHARS), word.start())
                    .find()
                && !DENIED_AFTER.matcher(words).region(word.end(), words.length()).lookingAt())
        .findFirst();
  }

  /// Checks the cell at `index` for an alarm if it is in a note column, or for an amount of oxygen
  /// if it is in an oxygen column.
  ///
  /// @param micros the time of the cell's row, in microseconds
  void add(long micros, Cells cells, int index) {
    int field = cells.field(index);
    if ((noteFields.get(field) || textFields.get(field))
        && !cells.text(index).isEmpty()
        && !cells.text(index).equals(lastCheckedText[field])) {
      fieldsWithText.set(field, noteFields.get(field));
      if (noteFields.get(field) && mentionsAlarm(cells.text(index))) {
        fieldsWithAlarm.set(field);
        // Keep quoting the first alarm, and count this cell with it. The exception is the first
        // mention of a cardiac arrest, which replaces a lesser alarm and restarts the count.
        alarm =
            Optional.of(
                alarm
                    .filter(
                        first -> mentionsArrest(first.text()) || !mentionsArrest(cells.text(index)))
                    .map(first -> new Report.Quote(first.text(), first.cells() + 1, first.first()))
                    .orElseGet(() ->
                        new Report.Quote(
                            excerpt(cells.text(index)),
                            /* cells= */ 1,
                            timeline.point(/* value= */ 0, micros))));
      } else {
        lastCheckedText[field] = cells.text(index);
        if (doubt.isEmpty() && textFields.get(field)) {
          doubt = doubtAbout(field, cells.text(index));
        }
      }
    } else if (oxygenFields.get(field) && cells.value(index) >= 0) {
      // A cell without a usable value is NaN, and so doesn't get here. Below, NaN means that there
      // is nothing to add: the text repeats the previous one, or states no amount.
      String text = cells.get(index).written();
      double amount = text.equals(lastCheckedText[field]) ? Double.NaN : News2Codes.amount(text);
      lastCheckedText[field] = text;
      if (!Double.isNaN(amount)) {
        OxygenUnit unit = News2Codes.unitOf(text, units.get(field));
        if (unit.isPossible(amount)) {
          oxygen.add(amount, unit, litres -> quote(text, litres, micros));
        }
      }
    }
  }

  private Optional<String> doubtAbout(int field, String text) {
    boolean worrying =
        rhythmFields.get(field)
            ? !Numbers.isNumber(text) && !NORMAL_RHYTHM.matcher(text).matches()
            : WORD.matcher(text).find() && firstAffirmed(WORRYING, text).isPresent();
    if (!worrying) {
      return Optional.empty();
    }
    String name = columns.get(field).name();
    return Optional.of(
        "%s reads '%s', which was not checked: review it, or add --answer %s to go without"
            .formatted(
                name,
                Text.printable(text, SHOWN_CHARS),
                ShellWords.quoted("columns." + name.replace('=', ' ') + "=" + Template.NONE)));
  }

  /// Describes the first text that may report something abnormal, with the remedy.
  Optional<String> doubt() {
    return doubt;
  }

  private Report.Quote quote(String text, double value, long micros) {
    return new Report.Quote(
        Text.printable(text, SHOWN_CHARS), /* cells= */ 1, timeline.point(value, micros));
  }

  boolean isOxygenSupply(int field) {
    return oxygenFields.get(field);
  }

  /// The numeric columns that state how much oxygen is given.
  List<String> oxygenSupplyColumns() {
    return oxygenFields.stream()
        .mapToObj(columns::get)
        .filter(Column::numeric)
        .map(Column::name)
        .toList();
  }

  /// The columns of notes that have some text, but no critical alarm.
  List<String> noteColumnsWithoutAlarm() {
    return fieldsWithText.stream()
        .filter(field -> !fieldsWithAlarm.get(field))
        .mapToObj(field -> columns.get(field).name())
        .toList();
  }

  Optional<Report.Quote> alarm() {
    return alarm;
  }

  Optional<Report.Quote> highestOxygenFlow() {
    return oxygen.highestFlow();
  }

  /// Resets the state for the next person.
  void clear() {
    fieldsWithText.clear();
    fieldsWithAlarm.clear();
    Arrays.fill(lastCheckedText, "");
    alarm = Optional.empty();
    doubt = Optional.empty();
    oxygen = new OxygenSupply();
  }
}
