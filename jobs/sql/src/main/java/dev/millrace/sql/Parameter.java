package dev.millrace.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The value of a `?`, `$1` or `$name` placeholder in a query. It is passed to the engine
/// separately from the query text.
///
/// @param name a one-based position or a name, normalized to lower case
/// @param type a DuckDB type or a list of such a type, normalized to upper case
/// @param value the text that is cast to the type (JSON for a list); empty for NULL
public record Parameter(String name, String type, Optional<String> value) {
  private static final Pattern NAME = Pattern.compile("[1-9]\\d{0,3}|[a-z_][a-z0-9_]{0,63}");
  private static final Pattern TYPE =
      Pattern.compile(
          "(?:VARCHAR|BOOLEAN|BIGINT|HUGEINT|DOUBLE|DECIMAL\\(\\d\\d?, ?\\d\\d?\\)"
              + "|DATE|TIME|TIMESTAMP|TIMESTAMP_NS|TIMESTAMPTZ|INTERVAL|UUID|BLOB)(?:\\[])?");
  private static final Pattern ARGUMENT_FORMAT = Pattern.compile("(?s)([^:]*):([^=]*)(?:=(.*))?");

  /// Validates everything except whether the value can be cast to the type.
  ///
  /// @throws MillraceException INVALID_ARGUMENT
  public Parameter {
    name = name.toLowerCase(Locale.ROOT);
    type = type.toUpperCase(Locale.ROOT);
    if (!NAME.matcher(name).matches()) {
      throw invalid(name, "not a valid name: use letters, digits and _");
    }
    if (!TYPE.matcher(type).matches()) {
      throw invalid(
          name,
          "its type is not known: use one such as VARCHAR, BIGINT, DOUBLE, DATE or TIMESTAMP, or cast a text in the query");
    }
    if (!UTF_8.newEncoder().canEncode(value.orElse(""))) {
      throw invalid(name, "it has half of a surrogate pair: send valid Unicode");
    }
  }

  /// Parses the format that [#toArgument] produces.
  public static Parameter parse(String word) {
    Matcher parts = ARGUMENT_FORMAT.matcher(word);
    if (!parts.matches()) {
      throw invalid(word, "not valid: use NAME:TYPE=VALUE");
    }
    return new Parameter(parts.group(1), parts.group(2), Optional.ofNullable(parts.group(3)));
  }

  /// Returns `NAME:TYPE=VALUE`, or `NAME:TYPE` for NULL.
  String toArgument() {
    return name + ":" + type + value.map(text -> "=" + text).orElse("");
  }

  /// The name of the DuckDB variable that holds this parameter's value.
  public String variable() {
    return "$" + name;
  }

  public static MillraceException invalid(String name, String whyAndRemedy) {
    return MillraceException.invalid("parameter '" + Text.printable(name) + "': " + whyAndRemedy);
  }
}
