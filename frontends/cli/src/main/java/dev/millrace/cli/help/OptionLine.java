package dev.millrace.cli.help;

import java.util.List;

/// The description of an option.
///
/// @param shortName with its hyphen; may be empty
/// @param longName with its hyphens
/// @param value the name of its value, or empty when it takes none. A name in capitals is a
///   placeholder, and `low|high` lists the possible words
/// @param repeatable whether it can be given several times
/// @param group the heading above it; empty for the first group
public record OptionLine(
    String shortName,
    String longName,
    String value,
    String text,
    boolean repeatable,
    String group) {
  /// Returns the text of the option, with a note if it can be repeated.
  public String explanation() {
    return text + (repeatable ? "; can be repeated" : "");
  }

  /// Returns the option's short and long names, as they are typed.
  public List<String> names() {
    return shortName.isEmpty() ? List.of(longName) : List.of(shortName, longName);
  }

  /// Returns the option as a help page shows it, such as `-o, --output=OUT`.
  public String label() {
    return String.join(", ", names()) + (value.isEmpty() ? "" : "=" + value);
  }
}
