package dev.millrace.console.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Text;
import dev.millrace.console.frame.Form;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Holds a form's initial values, and detects which of them the user changed.
///
/// Browsers don't return every value unchanged: for example, they drop line breaks in a single-line
/// field. A field that comes back as it was shown is therefore never parsed, and the caller keeps
/// the original value instead. Not thread-safe.
///
/// Rebuilding a definition from the fields would also lose every option that the form lacks.
public final class FieldValues {
  private final Map<String, String> shown = new HashMap<>();

  /// Sets a single-line field or a list box.
  FieldValues put(String name, String value) {
    return putText(name, value.replaceAll("[\r\n]", ""));
  }

  FieldValues put(String name, boolean checked) {
    return put(name, checked ? "on" : "");
  }

  /// Sets a text area.
  FieldValues putText(String name, String text) {
    shown.put(name, normalizeLikeBrowser(text));
    return this;
  }

  /// Sets a text area that has one entry on each line.
  FieldValues putLines(String name, Stream<String> entries) {
    return putText(name, entries.map(FieldValues::line).collect(Collectors.joining("\n")));
  }

  public String value(String name) {
    return shown.getOrDefault(name, "");
  }

  /// Whether any of these fields is filled in or checked.
  public boolean isSet(String... names) {
    return Stream.of(names).anyMatch(name -> !value(name).isEmpty());
  }

  /// Whether the user changed any of these fields, none of which may be a checkbox. A field that
  /// the page left out counts as unchanged: `form.checked` only tests whether the field was
  /// submitted.
  boolean changed(Form form, String... names) {
    return Stream.of(names)
        .anyMatch(name ->
            form.checked(name) && !normalizeLikeBrowser(form.text(name)).equals(value(name)));
  }

  /// Returns `original` unless the field was changed. A parse error is shown at the field.
  <T> T read(Form form, String name, T original, Function<String, T> parse) {
    return changed(form, name)
        ? Form.parseField(name, () -> parse.apply(normalizeLikeBrowser(form.text(name))))
        : original;
  }

  /// Reads a field that was set with [#putLines]. Each unchanged line keeps its original entry, and
  /// empty lines are ignored.
  <T> List<T> readLines(
      Form form,
      String name,
      List<T> originals,
      Function<T, String> format,
      Function<String, T> parse) {
    Function<String, T> entry =
        typed ->
            originals.stream()
                .filter(it -> line(format.apply(it)).equals(typed))
                .findFirst()
                .orElseGet(() -> parse.apply(typed));
    return read(
        form,
        name,
        originals,
        text -> text.lines().filter(it -> !it.isBlank()).map(entry).toList());
  }

  List<String> readLines(Form form, String name, List<String> originals) {
    return readLines(form, name, originals, Function.identity(), Function.identity());
  }

  /// Returns an entry as one line of a text area, with any line breaks in it escaped.
  private static String line(String entry) {
    return normalizeLikeBrowser(
        entry.contains("\n") || entry.contains("\r")
            ? Text.printable(entry, Integer.MAX_VALUE)
            : entry);
  }

  /// Returns a text as it would come back from an HTML form, with line endings normalized to LF. A
  /// shell would treat a carriage return as part of a word.
  private static String normalizeLikeBrowser(String text) {
    return new String(text.getBytes(UTF_8), UTF_8)
        .replaceAll("\r\n?", "\n")
        .replace('\0', '\uFFFD');
  }
}
