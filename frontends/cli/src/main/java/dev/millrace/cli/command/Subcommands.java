package dev.millrace.cli.command;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// The actions (subcommands) of a command, such as `ls` and `add NAME`. Each usage string gives an
/// action's name, its positional arguments (*words*) and its options, as in `rm NAME --force`.
/// `--*` stands for the options that no usage mentions. The first usage may have no name, in which
/// case its action is the empty string. [Syntax#actions] describes the format in full.
///
/// Commands dispatch on the action with a `switch`. A table of lambdas would slow startup, because
/// the JVM generates a class for each lambda.
record Subcommands(String command, List<String> usages) {
  /// Checks the words and options of a command line, and returns the name of its action.
  String choose(Arguments arguments) {
    List<String> words = arguments.words();
    String usage = words.isEmpty() ? usages.getFirst() : usageOf(words.getFirst());
    if (!words.isEmpty()) {
      checkCount(words, withoutOptions(usage));
    }
    String action = name(usage);
    // Reject any given option that another action's usage mentions, but this action's doesn't.
    for (String other : usages) {
      for (String option : other.split(" ", -1)) {
        if (option.startsWith("--") && arguments.flag(option) && !usage.contains(option)) {
          throw new UsageException(
              action.isEmpty() || words.isEmpty()
                  ? "%s works only with %s: specify the action, or omit the option"
                      .formatted(option, actionsWith(option))
                  : "%s does not work with '%s': remove the option".formatted(option, action));
        }
      }
    }
    return action;
  }

  /// Returns the given options that [#choose] accepts but the chosen action doesn't use. Scripts
  /// may pass such options, so they cause a warning rather than an error.
  List<String> ignoredOptions(Arguments arguments, List<String> given) {

    String action = choose(arguments);
    List<String> actionTokens =
        List.of((action.isEmpty() ? usages.getFirst() : usageOf(action)).split(" ", -1));
    List<String> allTokens = List.of(String.join(" ", usages).split(" ", -1));
    // The action uses an option if its usage lists it. If no usage at all lists the option, the
    // action uses it only if its usage has `--*`.
    return given.stream()
        .filter(option -> !actionTokens.contains(allTokens.contains(option) ? option : "--*"))
        .toList();
  }

  private String actionsWith(String option) {
    return ValueParser.alternatives(
        usages.stream()
            .filter(usage -> List.of(usage.split(" ", -1)).contains(option))
            .map(usage -> "'" + name(usage) + "'")
            .toList());
  }

  /// Returns the usage of the action named `word`. If there is none, `word` is taken as an argument
  /// of the unnamed first usage, provided that it has arguments, as in `share BUCKET/KEY`.
  private String usageOf(String word) {
    List<String> names = new ArrayList<>();
    for (String usage : usages) {
      if (!name(usage).isEmpty()) {
        if (name(usage).equals(word)) {
          return usage;
        }
        names.add(name(usage));
      }
    }
    String first = usages.getFirst();
    if (name(first).isEmpty() && !withoutOptions(first).isEmpty()) {
      return first;
    }
    throw ValueParser.notAmongError(ValueParser.WORD, word, names);
  }

  private void checkCount(List<String> words, String usage) {
    String[] parts = usage.split(" ", -1);
    if (words.size() < parts.length && !parts[words.size()].startsWith("[")) {
      throw new UsageException(
          "an argument is missing: use 'millrace %s %s'".formatted(command, usage));
    }
    if (words.size() > parts.length && !usage.contains("…")) {
      throw ValueParser.invalidValue(
          ValueParser.WORD,
          words.get(parts.length),
          "write 'millrace %s %s'".formatted(command, usage));
    }
  }

  /// Lists the usages for a help page.
  String describe() {
    return usages.stream().map(Subcommands::withoutOptions).collect(Collectors.joining("; "));
  }

  /// Returns a usage's action name, or "" if it has none. Names are in lower case, which tells them
  /// apart from placeholders such as `BUCKET/KEY`.
  private static String name(String usage) {
    return !usage.isEmpty() && Character.isLowerCase(usage.charAt(0)) ? usage.split(" ", 2)[0] : "";
  }

  private static String withoutOptions(String usage) {
    return usage.contains("--") ? usage.substring(0, usage.indexOf("--")).strip() : usage;
  }
}
