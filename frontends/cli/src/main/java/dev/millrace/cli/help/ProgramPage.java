package dev.millrace.cli.help;

import dev.millrace.base.Text;
import java.util.List;

/// The help page for a program that `millrace run` can run.
///
/// @param usage for example `compress [--level 1..19] [--format zstd|gzip]`
/// @param example what to type after `millrace run`
/// @param words the positional arguments that come before the inputs. They are described like
///   options, with `longName` holding the argument's label in the usage line
public record ProgramPage(
    String name,
    String usage,
    String description,
    String example,
    List<OptionLine> words,
    List<OptionLine> options) {
  /// The maximum length of the one-line summary.
  private static final int SUMMARY_CHARS = 90;

  public ProgramPage {
    words = List.copyOf(words);
    options = List.copyOf(options);
  }

  /// Returns the literal values that the positional arguments accept, for shell completion.
  List<String> choices() {
    return words.stream().flatMap(word -> WordKind.choices(word.longName()).stream()).toList();
  }

  /// Returns the first clause of the description, shortened to one line.
  public String summary() {
    String line = description.split("[:;.](?: |$)", 2)[0];
    return line.length() <= SUMMARY_CHARS ? line : Text.head(line, SUMMARY_CHARS - 1) + "…";
  }
}
