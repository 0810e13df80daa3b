package dev.millrace.console.frame;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.Failures;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// The fields of a form or a query (`application/x-www-form-urlencoded`). A name may occur several
/// times. All failures are INVALID_ARGUMENT.
public final class Form {
  private static final int MAX_FIELDS = 2000;

  /// The key of the error detail that identifies the field at fault.
  private static final String FIELD = "field";

  private final Map<String, List<String>> fields = new HashMap<>();

  Form(String encoded) {
    String[] pairs = encoded.split("&", MAX_FIELDS + 1);
    if (pairs.length > MAX_FIELDS) {
      throw MillraceException.invalid(
          "form: it has more than " + MAX_FIELDS + " fields: send fewer");
    }
    for (String pair : pairs) {
      String[] parts = pair.split("=", 2);
      fields
          .computeIfAbsent(decode(parts[0]), _ -> new ArrayList<>())
          .add(parts.length == 2 ? decode(parts[1]) : "");
    }
  }

  /// Returns an error to be shown next to a field.
  ///
  /// @param field the field's name, or the ID of an element that represents several fields
  /// @param sentences what the user should do, without the final full stop
  public static MillraceException invalid(String field, String sentences) {
    return MillraceException.invalid(sentences).with(FIELD, field);
  }

  /// Runs a step that parses a field, so that a user error is shown at that field.
  ///
  /// Error messages have the command line's format, `what: why: what to do`, and are rewritten here
  /// into sentences. The field already shows what the error is about, so the `what` part is dropped
  /// unless it quotes the user's input. An error is left unchanged if it is about a missing file or
  /// is already tied to a field.
  public static <T> T parseField(String field, Supplier<T> parser) {
    try {
      return parser.get();
    } catch (MillraceException e) {
      throw needsWording(e)
          ? invalid(
              field,
              MessageSentences.sentences(String.valueOf(e.getMessage()), /* atField= */ true))
          : e;
    }
  }

  /// Runs a form's action. If it throws a user error that isn't tied to a field, the message is
  /// rewritten from the command line's `what: why: what to do` format into sentences.
  public static void withSentenceErrors(Runnable action) {
    try {
      action.run();
    } catch (MillraceException e) {
      throw needsWording(e)
          ? e.reworded(
              MessageSentences.sentences(String.valueOf(e.getMessage()), /* atField= */ false))
          : e;
    }
  }

  /// Returns whether a failure should be reworded here. Missing files are left to [Problem], which
  /// has its own wording for them.
  private static boolean needsWording(MillraceException failure) {
    return Failures.USER_ERRORS.contains(failure.code())
        && failure.code() != ErrorCode.NO_SUCH_KEY
        && failure.code() != ErrorCode.NO_SUCH_VERSION
        && fieldOf(failure).isEmpty();
  }

  /// The field at which a failure is shown.
  static Optional<String> fieldOf(MillraceException failure) {
    return failure.info().detail(FIELD);
  }

  /// Returns a field's first value, or an empty string if the field is missing.
  public String text(String name) {
    List<String> values = all(name);
    return values.isEmpty() ? "" : values.getFirst();
  }

  /// The first value, unless it is missing or empty.
  public Optional<String> optional(String name) {
    return Optional.of(text(name)).filter(value -> !value.isEmpty());
  }

  public String required(String name) {
    return optional(name)
        .orElseThrow(
            () -> MillraceException.invalid(name + ": this field is required: enter a value"));
  }

  public List<String> all(String name) {
    return List.copyOf(fields.getOrDefault(name, List.of()));
  }

  /// Returns all values of a field, decoded a second time. Use this if the page itself encoded the
  /// values with [Url#encode], before the browser encoded the whole form. File names are sent this
  /// way, because browsers alter line breaks in form values.
  public List<String> decoded(String name) {
    return all(name).stream().map(Form::decode).toList();
  }

  /// All fields except the named ones, for a dialog that sends the form again.
  public Map<String, List<String>> without(Set<String> names) {
    Map<String, List<String>> rest = new HashMap<>(fields);
    rest.keySet().removeAll(names);
    return rest;
  }

  /// Whether a checkbox was checked.
  public boolean checked(String name) {
    return fields.containsKey(name);
  }

  /// Parses a field as a non-negative integer. Returns empty if the field is missing or empty.
  public Optional<Long> number(String name) {
    return optional(name)
        .map(text -> {
          if (!text.matches("[0-9]{1,18}")) {
            throw MillraceException.invalid(
                name + " '" + Text.printable(text) + "': not a whole number: enter digits only");
          }
          return Long.parseLong(text);
        });
  }

  /// The number in a field, limited to the range from `min` to `max`. A missing field gives `min`.
  public int clamped(String name, int min, int max) {
    return Math.clamp(number(name).orElse(0L), min, max);
  }

  /// Reverses [Url#encode].
  public static String decode(String text) {
    try {
      return URLDecoder.decode(text, UTF_8);
    } catch (IllegalArgumentException e) {
      // The text is left out, because it may be a password.
      throw MillraceException.invalid(
          "form: a '%' without two hexadecimal digits: percent-encode the fields");
    }
  }
}
