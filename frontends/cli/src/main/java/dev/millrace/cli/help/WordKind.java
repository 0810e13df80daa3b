package dev.millrace.cli.help;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// The kinds of words that a shell can complete. Each constant lists the placeholders that stand
/// for it in usage text. `FILES` and `FOLDERS` are local, and `NAMES` are buckets and stored files.
enum WordKind {
  FILES("FILE", "OUT", "PATH", "INPUT"),
  FOLDERS("DIR"),
  NAMES("BUCKET", "SOURCE", "TARGET", "INPUT"),
  JOBS("ID"),
  PROGRAMS("PROGRAM"),
  COMMANDS("COMMAND");

  /// A regular expression for the placeholders in a usage label that stand for this kind.
  private final String labels;

  WordKind(String... labels) {
    this.labels = String.join("|", labels);
  }

  /// The name of this kind in the scripts.
  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Returns the kinds of the uppercase placeholders in a label such as `[PROGRAM [ARGS]] INPUT…`.
  static Set<WordKind> of(String label) {
    List<String> names = List.of(label.split("[^A-Z]+", -1));
    Set<WordKind> kinds = EnumSet.noneOf(WordKind.class);
    for (WordKind kind : values()) {
      if (names.stream().anyMatch(name -> name.matches(kind.labels))) {
        kinds.add(kind);
      }
    }
    return kinds;
  }

  /// Returns the literal (lowercase) words in a label such as `restore|rebuild`.
  static List<String> choices(String label) {
    return Arrays.stream(label.split("[^a-zA-Z0-9-]+", -1))
        .filter(word -> word.matches("[a-z][a-z0-9-]*"))
        .toList();
  }
}
