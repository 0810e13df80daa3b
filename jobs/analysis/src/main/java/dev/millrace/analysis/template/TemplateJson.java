package dev.millrace.analysis.template;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.operation.RecordJson;
import dev.millrace.tables.Dialect;
import dev.millrace.tables.TimeFormat;
import java.nio.charset.Charset;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.InputCoercionException;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;

/// Parses, validates and serializes analysis templates as JSON. A template holds the settings for
/// reading and analysing a recording of vital signs, such as its time format and its columns. Every
/// failure is an `INVALID_ARGUMENT` error that identifies the invalid field.
public final class TemplateJson {
  public static final int MAX_BYTES = 64 * 1024;

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
  private static final String SEE_REFERENCE = "see the reference in docs/analysis.md";

  private TemplateJson() {}

  /// Fails if a template's JSON has more than [#MAX_BYTES].
  public static void checkSize(byte[] json) {
    if (json.length > MAX_BYTES) {
      throw invalid("", "it has more than 64 KiB", "leave out columns that need no rules");
    }
  }

  public static Template parse(String json) {
    byte[] bytes = json.getBytes(UTF_8);
    checkSize(bytes);
    Template template;
    try {
      template = RecordJson.strict(bytes, Template.class);
    } catch (JacksonException e) {
      throw unreadable(e);
    }
    validate(template);
    return template;
  }

  public static String compact(Template template) {
    return new String(RecordJson.bytes(template), UTF_8);
  }

  /// Encodes a template as a job argument: its name if it is one of `BuiltIn.KNOWN_BY_NAME`, and
  /// otherwise its JSON.
  public static String toJobArgument(Template template) {
    return BuiltIn.KNOWN_BY_NAME.contains(template) ? template.name() : compact(template);
  }

  /// Returns the template with one setting changed, by editing its JSON fields and parsing them
  /// again, which also validates the value. `setting` is a top-level field (`person`), a nested
  /// field (`clock.format`, `units.NAME`), or `columns.NAME`, whose value says which vital sign
  /// that column is.
  static Template withSetting(Template template, String setting, String value) {
    Map<String, Object> fields = RecordJson.fields(template);
    String[] path = setting.split("\\.", 2);
    // These three settings are lists, so the value becomes a list with one element.
    Object written = setting.matches("person|missing|duplicates\\.key") ? List.of(value) : value;
    if (path.length == 1) {
      fields.put(setting, written);
    } else if (path[0].equals("columns")) {
      fields.put("columns", withMeaning(template, path[1], value));
    } else {
      Map<Object, Object> inner = new LinkedHashMap<>();
      if (fields.get(path[0]) instanceof Map<?, ?> before) {
        inner.putAll(before);
      }
      inner.put(path[1], written);
      fields.put(path[0], inner);
    }
    return parse(new String(RecordJson.bytes(fields), UTF_8));
  }

  /// Returns the template's column definitions, changed so that a file's column with the heading
  /// `name` is read as the vital sign `sign`. If `sign` is `none`, it is read as a plain number.
  ///
  /// For example, for the name `Ch1` and the sign `HR`, the definition of `HR` gains the alias
  /// `Ch1`. All other definitions lose that alias, and one that is itself called `Ch1` is dropped.
  private static List<Column> withMeaning(Template template, String name, String sign) {
    String normalizedName = Column.normalizeName(name);
    // Look for the sign in the template, and then among the predefined optional signs, such as
    // EtCO2. The template may already define an optional sign under another name, and that
    // definition is then the target. Otherwise the predefined definition is `added` below.
    Optional<Column> found =
        template.findByNameOrAlias(sign).or(() -> OptionalSigns.findByName(sign));
    Optional<String> targetColumnName =
        found.map(one -> template.findByNameOrAlias(one.name()).orElse(one).name());
    require(
        targetColumnName.isPresent() || sign.equals(Template.NONE),
        "columns." + name,
        "a column of the template, such as HR, or one of EtCO2, Glucose, beats and none");
    List<Column> columns = new ArrayList<>();
    Stream<Column> added =
        found.filter(one -> template.findByNameOrAlias(one.name()).isEmpty()).stream();
    for (Column column : Stream.concat(template.columns().stream(), added).toList()) {
      if (targetColumnName.equals(Optional.of(column.name()))) {
        columns.add(column.withAlias(name));
      } else if (!Column.normalizeName(column.name()).equals(normalizedName)) {
        columns.add(
            column.withAliasesAndType(
                column.aliases().stream()
                    .filter(alias -> !Column.normalizeName(alias).equals(normalizedName))
                    .toList(),
                column.type()));
      }
    }
    if (targetColumnName.isEmpty()) {
      columns.add(Column.plain(name, Optional.empty(), Column.Type.NUMBER));
    }
    return columns;
  }

  /// Turns an exception from the JSON parser into a message for the user.
  private static MillraceException unreadable(JacksonException e) {
    // The parser also reports a number that is too large for its field.
    if (e instanceof StreamReadException && !(e instanceof InputCoercionException)) {
      return invalid("", "not JSON in line " + e.getLocation().getLineNr(), "correct it");
    }
    if (e.getPath().isEmpty()) {
      return invalid("", "not a JSON object", SEE_REFERENCE);
    }
    // Format the path of the invalid field, such as `columns[2].min`, without the leading dot.
    String field =
        e.getPath().stream()
            .map(step ->
                step.getPropertyName() == null
                    ? "[" + step.getIndex() + "]"
                    : "." + step.getPropertyName())
            .collect(Collectors.joining())
            .substring(1);
    return invalid(
        field,
        e instanceof UnrecognizedPropertyException ? "unknown" : "missing or not valid",
        SEE_REFERENCE);
  }

  private static void validate(Template template) {
    require(template.version() == 1, "version", "1, or use a newer release of Millrace");
    require(NAME.matcher(template.name()).matches(), "name", "up to 64 letters, digits and . _ -");
    double share = template.damageThreshold();
    require(share >= 0 && share <= 1, "maxDamaged", "a share from 0 to 1");
    template.dialect().ifPresent(TemplateJson::validate);
    template.clock().ifPresent(TemplateJson::validate);
    template.algorithm().ifPresent(TemplateJson::validate);
    // Each `FileAnswer` is a setting that applies only to some files. The script and its
    // environment can't be set per file. Any other setting is validated by applying it, which
    // throws if it is invalid.
    for (FileAnswer answer : template.files().orElse(List.of())) {
      require(
          !answer.setting().matches("algorithm\\.(?:script|environment)"),
          "files",
          "the script and its environment for all files");
      var _ = template.withFiles(List.of()).withAnswer(answer);
    }
    template
        .units()
        .orElse(Map.of())
        .forEach((column, unit) ->
            require(
                unit != null && (Units.canonical(unit).isPresent() || Age.isUnit(unit)),
                "units." + column,
                "a unit such as kPa, mmol/L or months"));
    Set<String> names = new HashSet<>();
    for (Column column : template.columns()) {
      String field = "columns." + column.name();
      require(names.add(Column.normalizeName(column.name())), field, "each name once");
      // `min` and `max` bound the possible values, while `low` and `high` bound the normal range.
      require(ascending(column.min(), column.max()), field, "a min that is not above max");
      require(ascending(column.low(), column.high()), field, "a low that is not above high");
    }
  }

  private static boolean ascending(Optional<Double> low, Optional<Double> high) {
    return Stream.concat(low.stream(), high.stream()).allMatch(Double::isFinite)
        && (low.isEmpty() || high.isEmpty() || low.get() <= high.get());
  }

  private static void validate(Dialect dialect) {
    // The separator can't be a quote, a line break, a letter, a digit or an underscore.
    require(
        dialect.separator().orElse(",").matches("[^\"\\r\\n\\w]"),
        "dialect.separator",
        "one character, such as ;");
    require(
        dialect.decimal().orElse("point").matches("point|comma"),
        "dialect.decimal",
        "point or comma");
    require(
        accepts(dialect.encoding(), Charset::forName), "dialect.encoding", "a name such as UTF-8");
  }

  private static void validate(Template.Timing clock) {
    require(accepts(clock.zone(), ZoneId::of), "clock.zone", "a zone such as Europe/Berlin or UTC");
    // The rate must be a number of rows per second, absent, or `beats`, which means that the rows
    // are the intervals between heartbeats.
    require(
        clock.perSecond().isPresent() || clock.rate().orElse(Template.BEATS).equals(Template.BEATS),
        "clock.rate",
        "the rows per second, such as 250 or 1/60, or beats");
    // A format that isn't the name of a predefined one must be a `DateTimeFormatter` pattern.
    Optional<String> pattern = clock.format().filter(word -> TimeFormat.of(word).isEmpty());
    require(
        accepts(pattern, DateTimeFormatter::ofPattern),
        "clock.format",
        "a pattern such as dd.MM.yyyy HH:mm, or one of "
            + Stream.of(TimeFormat.values())
                .map(TimeFormat::word)
                .collect(Collectors.joining(", ")));
  }

  private static void validate(Template.Algorithm algorithm) {
    // Each `orElse` just supplies a valid value, so that an absent setting passes its check.
    require(algorithm.windowSeconds().orElse(1) > 0, "algorithm.windowSeconds", "1 or more");
    require(algorithm.gridSeconds().orElse(1) > 0, "algorithm.gridSeconds", "1 or more");
    double least = algorithm.leastEpisodeSeconds().orElse(0.0);
    require(least >= 0 && Double.isFinite(least), "algorithm.leastEpisodeSeconds", "0 or more");
    double gap = algorithm.gapSeconds().orElse(1.0);
    require(gap > 0 && Double.isFinite(gap), "algorithm.gapSeconds", "a number above 0");
    int scale = algorithm.spo2Scale().orElse(1);
    require(scale == 1 || scale == 2, "algorithm.spo2Scale", "1 or 2");
    require(
        algorithm
            .script()
            .map(name -> name.startsWith("mr://") && TemplateScript.interpreter(name).isPresent())
            .orElse(true),
        "algorithm.script",
        "mr://BUCKET/KEY of a stored file that ends with .py, .R or .sh");
  }

  /// Whether `text` is absent, or `parser` can parse it.
  private static boolean accepts(Optional<String> text, Function<String, Object> parser) {
    try {
      return text.isEmpty() || text.map(parser).isPresent();
    } catch (IllegalArgumentException | DateTimeException e) {
      return false;
    }
  }

  private static void require(boolean valid, String field, String expectedForm) {
    if (!valid) {
      throw invalid(field, "not valid", "write " + expectedForm);
    }
  }

  static MillraceException invalid(String field, String why, String remedy) {
    String what = field.isEmpty() ? "template" : "template, field '" + Text.printable(field) + "'";
    return MillraceException.invalid(what + ": " + why + ": " + remedy);
  }
}
