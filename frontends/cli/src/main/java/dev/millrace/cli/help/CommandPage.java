package dev.millrace.cli.help;

import java.util.List;

/// The description of a command, from which its help page, its man page section and its shell
/// completion are generated.
///
/// @param words the positional arguments, for example `FILE… BUCKET/KEY`; may be empty. Words in
///   capitals are placeholders, and others are typed as they are
/// @param wordsText the explanation of the positional arguments
/// @param options sorted by name, without the global options
/// @param examples complete command lines
public record CommandPage(
    String name,
    String summary,
    String words,
    String wordsText,
    List<OptionLine> options,
    List<String> examples) {
  public CommandPage {
    options = List.copyOf(options);
    examples = List.copyOf(examples);
  }

  /// The usage line.
  public String usage() {
    return "millrace " + name + " [OPTION]…" + (words.isEmpty() ? "" : " " + words);
  }
}
