package dev.millrace.http;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/// The query parameters of a request. Each name may occur only once. A bare `+` is rejected,
/// because some clients use it for a space and others for a plus sign, and a wrong guess would
/// select a different file.
public final class Query {
  private final Map<String, String> values;

  private Query(Map<String, String> values) {
    this.values = values;
  }

  /// Reads `a=1&b=2`.
  ///
  /// @throws MillraceException INVALID_ARGUMENT, naming the parameter
  static Query parse(String raw) {
    Map<String, String> values = new LinkedHashMap<>();
    int start = 0;
    while (start < raw.length()) {
      int end = raw.indexOf('&', start);
      end = end < 0 ? raw.length() : end;
      if (end > start) {
        add(values, raw.substring(start, end));
      }
      start = end + 1;
    }
    return new Query(values);
  }

  private static void add(Map<String, String> values, String pair) {
    int equals = pair.indexOf('=');
    String name =
        PercentCoding.decodeStrictly(
            "parameter name", equals < 0 ? pair : pair.substring(0, equals));
    String raw = equals < 0 ? "" : pair.substring(equals + 1);
    if (raw.indexOf('+') >= 0) {
      throw invalid(name, "a bare '+' is ambiguous: use %2B for a plus sign, or %20 for a space");
    }
    String value = PercentCoding.decodeStrictly("parameter '" + Text.printable(name) + "'", raw);
    if (values.putIfAbsent(name, value) != null) {
      throw invalid(name, "given twice: give it once");
    }
  }

  /// Rejects the request if it has any parameter that isn't in `names`.
  void requireOnly(Set<String> names) {
    for (String name : values.keySet()) {
      if (!names.contains(name)) {
        throw invalid(
            name,
            (names.isEmpty()
                ? "not allowed, this route takes none: remove it"
                : "unknown: use one of " + String.join(", ", names.stream().sorted().toList())));
      }
    }
  }

  public Optional<String> optional(String name) {
    return Optional.ofNullable(values.get(name));
  }

  /// The value of a required parameter.
  ///
  /// @throws MillraceException INVALID_ARGUMENT when it is missing
  public String required(String name) {
    String value = values.get(name);
    if (value == null) {
      throw invalid(name, "missing: add ?" + name + "=...");
    }
    return value;
  }

  /// The value of a numeric parameter, if it is present.
  ///
  /// @throws MillraceException INVALID_ARGUMENT when it is not a whole number in this range
  public Optional<Long> number(String name, long min, long max) {
    return optional(name)
        .map(text -> {
          try {
            long value = Long.parseLong(text);
            if (value >= min && value <= max && text.charAt(0) != '+') {
              return value;
            }
          } catch (NumberFormatException _) {
            // Refused below.
          }
          throw invalid(
              name,
              "'%s' is not a whole number from %s to %s: use a number in that range"
                  .formatted(Text.printable(text), min, max));
        });
  }

  /// Reads a parameter that is `true` or `false`. A missing one counts as false.
  public boolean flag(String name) {
    return optional(name)
        .map(text ->
            switch (text) {
              case "true" -> true;
              case "false" -> false;
              default -> throw invalid(name, "not true or false: use one of them");
            })
        .orElse(false);
  }

  /// Converts a parameter's value with `parse`, and adds the parameter's name to any
  /// INVALID_ARGUMENT error.
  public <T> Optional<T> parsed(String name, Function<String, T> parse) {
    return optional(name)
        .map(text -> {
          try {
            return parse.apply(text);
          } catch (MillraceException e) {
            if (e.code() == ErrorCode.INVALID_ARGUMENT) {
              throw MillraceException.invalid("parameter '" + name + "': " + e.getMessage(), e);
            }
            throw e;
          }
        });
  }

  private static MillraceException invalid(String name, String why) {
    return MillraceException.invalid("parameter '" + Text.printable(name) + "': " + why);
  }
}
