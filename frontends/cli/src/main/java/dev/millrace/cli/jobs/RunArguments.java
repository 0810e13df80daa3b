package dev.millrace.cli.jobs;

import dev.millrace.cli.command.SelectionOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The words after `run PROGRAM`, separated into the program's arguments, the inputs, and the
/// options of `run`. The options can appear anywhere before `--`.
///
/// @param arguments the program's arguments, as typed
/// @param flags the given options of `run` that take no value
/// @param values the values of the other options of `run`, by long name
record RunArguments(
    List<String> arguments,
    List<String> inputs,
    Set<String> flags,
    Map<String, List<String>> values) {
  static final String OUTPUT = "--output";
  static final String DETACH = "--detach";
  static final String EACH = "--each";
  static final String PRUNE = "--prune";
  static final String NO_CLOBBER = "--no-clobber";
  static final String REPLACE = "--replace";
  private static final String PRIORITY = "--priority";
  static final Set<String> SINGLE_VALUE_OPTIONS =
      Set.of(
          OUTPUT,
          PRIORITY,
          InputLinks.NAME,
          VolunteerOptions.VERIFY,
          ExecutableOptions.MAX_OUTPUT,
          ExecutableOptions.OUTPUT_EXTENSION);
  private static final Set<String> REPEATABLE_OPTIONS =
      Set.of(SelectionOptions.INCLUDE, SelectionOptions.EXCLUDE);
  static final Set<String> FLAGS =
      Set.of(
          "--json",
          "--progress",
          "--no-progress",
          "--fresh",
          ExecutableOptions.UNPACK,
          DETACH,
          EACH,
          PRUNE,
          NO_CLOBBER,
          REPLACE,
          VolunteerOptions.VOLUNTEERS);

  RunArguments {
    arguments = List.copyOf(arguments);
    inputs = List.copyOf(inputs);
    flags = Set.copyOf(flags);
    values = Map.copyOf(values);
  }

  Optional<String> output() {
    return values.getOrDefault(OUTPUT, List.of()).stream().findFirst();
  }

  /// Returns the long name of `word` if it is one of `run`'s own options that takes a value.
  static Optional<String> valueOptionName(String word) {
    String name = word.contains("=") ? word.substring(0, word.indexOf('=')) : word;
    if (SINGLE_VALUE_OPTIONS.contains(name) || REPEATABLE_OPTIONS.contains(name)) {
      return Optional.of(name);
    }
    return word.equals("-o") ? Optional.of(OUTPUT) : Optional.empty();
  }
}
