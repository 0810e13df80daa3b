package dev.millrace.analysis.template;

import dev.millrace.base.Text;
import dev.millrace.tables.CsvWriter;
import dev.millrace.tables.DateText;
import dev.millrace.tables.TimeFormat;
import java.text.Normalizer;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A person's age as a recording states it, or the ages that a template is meant for. An age is a
/// range, because `2 years` means anything from the second birthday to the third.
///
/// @param fromYears the lowest possible age
/// @param toYears the age that has not been reached yet
/// @param text the age as messages show it
public record Age(double fromYears, double toYears, String text) {
  /// NEWS2 and the standard limits are for people of 16 and over.
  private static final Age ADULT = new Age(16, Double.POSITIVE_INFINITY, "adults");

  private static final double YEAR_DAYS = 365.25;
  private static final int MAX_CHARS = 200;

  /// A built-in template, and the ages that it is meant for.
  private record Group(String template, Age ages) {}

  private static final List<Group> CHILDREN =
      List.of(
          new Group("infant", new Age(1 / 12.0, 1, "infants")),
          new Group("toddler", new Age(1, 3, "ages 1 to 2")),
          new Group("preschool", new Age(3, 6, "ages 3 to 5")),
          new Group("school-age", new Age(6, 12, "ages 6 to 11")));

  /// @param spellings a regular expression for the unit's names, in lower case and without accents
  private record Unit(String name, double perYear, String spellings) {}

  private static final Unit YEARS =
      new Unit("year", 1, "y|yo|yrs?|years?|j|jahren?|jahr|jaar|ans?|anos?|ann[io]");
  private static final List<Unit> UNITS =
      List.of(
          YEARS,
          new Unit(
              "month",
              12,
              "m|mos?|mons?|mn?ths?|months?|monat(?:en?)?|mois|mes(?:es|[ei])?|maand(?:en)?"),
          new Unit(
              "week", YEAR_DAYS / 7, "w|wks?|weeks?|wochen?|weken|semaines?|semanas?|settiman[ae]"),
          new Unit("day", YEAR_DAYS, "d|days?|tag(?:en?)?|dag(?:en)?|jours?|dias?|giorn[io]"),
          new Unit("hour", YEAR_DAYS * 24, "h|hrs?|hours?|stunden?"));

  private static final String AGE_WORD = "(?:age|alter|lebensalter|edad|idade|leeftijd|wiek|vek)";

  /// Matches the names of ages that are not the person's own, or not that of a person at all.
  private static final Pattern OTHER_AGE =
      Pattern.compile(
          "\\b(?:gest\\w*|mother|maternal|sensor|data|sample|signal|device|fix|onset|diagnosis|m?s|sec\\w*|min\\w*)\\b");

  private static final Pattern NAME =
      Pattern.compile(
          "\\b(?:patient|pat|pt|subject)?"
              + AGE_WORD
              + "(?:in)?(?:years?|yrs|months?|weeks?|days?|group)?\\b");

  /// Matches the name of the column in which a monitor says `Adult`, `Pediatric` or `Neonatal`.
  private static final Pattern CATEGORY_NAME =
      Pattern.compile("\\b(?:patient|pat) ?(?:category|cat|type|size|group|mode)\\b");

  private static final Pattern BIRTH_NAME =
      Pattern.compile(
          "\\b(?:dob|d o b|born|birth ?(?:date|day)(?:time)?|date ?of ?birth|geb(?:urts)? ?(?:datum|tag)|geboren|naissance|nacimiento)\\b");
  private static final Pattern CHILD =
      Pattern.compile(
          "\\b(?:neo|neonat\\w*|newborn|infant|baby|toddler|child|kind|pa?edi?|pa?ediatric|months?|weeks?|days?)\\b");
  private static final Pattern AMOUNT =
      Pattern.compile(
          "(?:(<|under)|>=?|≥|~|p)? ?(\\d{1,6}(?:[.,]\\d+)?)(?: ?- ?\\d+)?[ +-]*([a-z]*).*");

  /// Matches a label and its value in a line of text, as in `Age (months): 3` or `<age>: 54`.
  private static final Pattern LABELLED =
      Pattern.compile(
          "(\\p{L}[\\p{L} _.()\\[\\]]{0,40})>?\"?(?=[:=,;\\t][:=,;\\t \"]*([^:=;,\\t\"]{1,40}))");

  /// Whether a column or label with this name gives a person's age, age group or date of birth.
  public static boolean isStatedBy(String name) {
    String words = words(name);
    return (NAME.matcher(words).find() && !OTHER_AGE.matcher(words).find())
        || CATEGORY_NAME.matcher(words).find()
        || BIRTH_NAME.matcher(words).find();
  }

  /// Reads an age such as `3 months`, `2y 3m` or `Neonatal`, or computes it from a date of birth. A
  /// number counts in the unit that follows it, or else in the one that `name` contains, or else in
  /// years. Returns empty for any other text.
  ///
  /// @param name a name that [#isStatedBy] accepts, including its unit
  /// @param recorded the day of the recording, without which a date of birth gives no age
  public static Optional<Age> of(String name, String cell, Optional<LocalDate> recorded) {
    String words = words(name);
    if (BIRTH_NAME.matcher(words).find()) {
      return recorded.flatMap(day -> sinceBirth(cell, day));
    }
    String text = folded(cell);
    String shown = "'" + Text.printable(cell.strip(), 40) + "'";
    Matcher amount = AMOUNT.matcher(text);
    if (!amount.matches() || !NAME.matcher(words).find()) {
      return CHILD.matcher(text).find()
          ? Optional.of(new Age(0, ADULT.fromYears, shown))
          : Optional.empty();
    }
    Unit unit = unitIn(amount.group(3)).or(() -> unitIn(words)).orElse(YEARS);
    double count = Double.parseDouble(amount.group(2).replace(',', '.'));
    if (amount.group(1) != null) {
      return Optional.of(new Age(0, count / unit.perYear, shown));
    }
    return Optional.of(of(count, unit));
  }

  /// Finds the first age in lines of text, such as the title above a table.
  public static Optional<Age> inLines(List<String> lines, Optional<LocalDate> recorded) {
    return lines.stream()
        .flatMap(line -> LABELLED.matcher(line).results())
        .filter(match -> isStatedBy(match.group(1)))
        .flatMap(match -> of(match.group(1), match.group(2), recorded).stream())
        .findFirst();
  }

  private static Age of(double count, Unit unit) {
    // A whole number has been rounded down, whereas `0.25` is nearly exact.
    double precision = count == Math.floor(count) ? 1 : 0.01;
    return new Age(
        count / unit.perYear,
        (count + precision) / unit.perYear,
        CsvWriter.plain(count) + " " + unit.name + (count == 1 ? "" : "s"));
  }

  /// If day and month could be swapped, the later valid date counts, so no child is overlooked.
  private static Optional<Age> sinceBirth(String cell, LocalDate recorded) {
    DateText date = DateText.parse(cell.strip());
    if (date == null) {
      return Optional.empty();
    }
    return Stream.of(TimeFormat.DAY_FIRST, TimeFormat.MONTH_FIRST)
        .map(date::epochMicrosIn)
        .filter(micros -> micros != DateText.NONE)
        .map(micros -> LocalDate.ofEpochDay(Math.floorDiv(micros, DateText.DAY_MICROS)))
        // This also leaves out `14/03/45`, which is parsed as 2045 but belongs to an adult.
        .filter(born -> !born.isAfter(recorded))
        .max(LocalDate::compareTo)
        .map(born -> ChronoUnit.MONTHS.between(born, recorded))
        .map(months ->
            months < 24
                ? of((double) months, UNITS.get(1))
                : of((double) Math.floorDiv(months, 12), YEARS));
  }

  static boolean isUnit(String text) {
    return unitIn(words(text)).isPresent();
  }

  private static Optional<Unit> unitIn(String words) {
    return UNITS.stream()
        .filter(unit -> words.matches("(?:.*(?: |age|agein))?(?:" + unit.spellings + ")(?: .*)?"))
        .findFirst();
  }

  /// Splits a name such as `PatientAge_months` into lower-case words.
  static String words(String name) {
    return folded(name.replaceAll("(?<=\\p{Ll})(?=\\p{Lu})", " "))
        .replaceAll("[^\\p{L}]+", " ")
        .strip();
  }

  private static String folded(String text) {
    return Normalizer.normalize(
            text.substring(0, Math.min(text.length(), MAX_CHARS)), Normalizer.Form.NFKD)
        .replaceAll("\\p{M}", "")
        .toLowerCase(Locale.ROOT)
        .strip();
  }

  /// Explains why a template's limits don't apply at this age, and what to use instead. Empty if
  /// they do apply, and for a user's own template for children, whose ages are unknown.
  public Optional<String> mismatchWith(Template template) {
    Optional<Age> intended =
        template.usesNews2()
            ? Optional.of(ADULT)
            : CHILDREN.stream()
                .filter(group -> group.template.equals(template.name()))
                .map(Group::ages)
                .findFirst();
    return intended
        .filter(ages -> !overlaps(ages))
        .map(ages ->
            "the age is %s, but the limits are for %s: %s".formatted(text, ages.text, remedy()));
  }

  private boolean overlaps(Age other) {
    return fromYears < other.toYears && other.fromYears < toYears;
  }

  private String remedy() {
    if (overlaps(ADULT)) {
      return "use a template for adults, such as 'standard'";
    }
    List<String> fitting =
        CHILDREN.stream()
            .filter(group -> overlaps(group.ages))
            .map(group -> "'" + group.template + "'")
            .toList();
    return fitting.isEmpty()
        ? "create a template with limits for that age, and with algorithm.news2 set to false"
        : "use the template " + String.join(" or ", fitting);
  }
}
