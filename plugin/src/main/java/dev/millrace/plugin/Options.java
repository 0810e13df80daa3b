package dev.millrace.plugin;

import java.util.List;

/// The options that a user gave. Millrace has checked them against the declared options. Immutable.
public final class Options {
  private final List<Option> declared;
  private final List<Given> given;

  /// An option that a user gave.
  ///
  /// @param typed the option as the user typed it, for messages: `-l` or `--lines`. For a
  ///   positional argument, the argument itself
  /// @param value the value; empty for a flag
  public record Given(Option option, String typed, String value) {}

  /// You need this constructor only in tests.
  ///
  /// @param given in the order in which they were typed
  public Options(List<Option> declared, List<Given> given) {
    this.declared = List.copyOf(declared);
    this.given = List.copyOf(given);
  }

  /// All given options, in the order in which they were typed.
  public List<Given> given() {
    return given;
  }

  /// Whether an option was given.
  ///
  /// @throws IllegalArgumentException when no option with this name is declared
  public boolean has(String name) {
    return !texts(name).isEmpty();
  }

  /// The value of an option. If it was given several times, this is the last value. If it was not
  /// given, this is the default, which may be empty.
  ///
  /// @throws IllegalArgumentException when no option with this name is declared
  public String text(String name) {
    List<String> values = texts(name);
    return values.isEmpty() ? find(name).usual() : values.getLast();
  }

  /// The value of an option that was declared with [Option#number].
  ///
  /// @throws IllegalArgumentException when no option with this name is declared, or when it was not
  ///   given and has no default. Call [#has] first then
  public int number(String name) {
    String value = text(name);
    try {
      return Integer.parseInt(value);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("option " + name + " has no number: '" + value + "'", e);
    }
  }

  /// All values of an option, in the order in which they were typed.
  ///
  /// @throws IllegalArgumentException when no option with this name is declared
  public List<String> texts(String name) {
    Option declaredOption = find(name);
    return given.stream()
        .filter(one -> one.option().equals(declaredOption))
        .map(Given::value)
        .toList();
  }

  private Option find(String name) {
    return declared.stream()
        .filter(option -> option.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no option '" + name + "' is declared"));
  }
}
