package dev.millrace.console.frame;

import static java.util.Map.entry;

import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Replaces command-line options in a message with the labels of the equivalent form fields. Quoted
/// text is the user's own, and is left unchanged. Pure.
public final class OptionLabels {
  /// Maps each option to the beginning of its label in the job form.
  static final Map<String, String> LABELS =
      Map.ofEntries(
          entry("as-file", "Pass files by path"),
          entry("companion", "Companion files"),
          entry("header-prefix", "Header prefix"),
          entry("by-key", "Reduce by key"),
          entry("key-separator", "Key separator"),
          entry("each", "One result for each file"),
          entry("files", "Collect files from the output folder"),
          entry("fresh", "Ignore cached results"),
          entry("header", "Header lines"),
          entry("keep-header", "Keep only the first header"),
          entry("ok-status", "Success exit codes"),
          entry("output-extension", "Output extension"),
          entry("reduce", "Reduce command"),
          entry("split auto", "Automatically, by file format"),
          entry("split lines", "By line"),
          entry("split whole", "Once for each file"),
          entry("unpack", "Decompress gzip and zstd inputs first"),
          entry("volunteers", "Use volunteer PCs"),
          entry("with", "Additional files"));

  /// Matches an option in `LABELS`. The groups are a preceding "add ", the option's name, and a
  /// numeric value.
  private static final Pattern OPTION =
      Pattern.compile(
          "(\\badd )?(?<![^ (])--(%s)(?: N| (\\d+(?:,\\d+)*))?(?![^ ,:;)])"
              .formatted(String.join("|", LABELS.keySet())));

  /// Rewrites for options that no form offers, or whose field has the same name as the option.
  private static final List<Phrase> PHRASES =
      List.of(
          new Phrase(
              "allow more with --[a-z-]+(?:, or (?:with )?--[a-z]+(?: for shared memory)?)?",
              "ask an administrator to run it with a higher limit"),
          new Phrase(" \\(files in /tmp count, [^)]*\\)", " (files in /tmp count)"),
          new Phrase(": (?:use )?--(?:header-prefix|keep-braces|prune) .*", ""),
          new Phrase(", (?:without )?--header-prefix|ship it with --ship, or ", ""),
          new Phrase("let --exec", "let the command"),
          new Phrase("(?<=\\boption )--([a-z][a-z-]*)", "“$1”"),
          new Phrase("(?<!\\S)--(level|format) ", "“$1” "));

  /// Rewrites for `--answer`, which corresponds to the SQL page's field "File format answers".
  private static final List<Phrase> ANSWERS =
      List.of(
          new Phrase("add --answer ", "enter under “File format answers”: "),
          new Phrase(" or --answer ", " or "),
          new Phrase("--answer (\\S+) says", "$1 under “File format answers” says"));

  private record Phrase(Pattern pattern, String replacement) {
    Phrase(String pattern, String replacement) {
      this(Pattern.compile(pattern), replacement);
    }
  }

  private OptionLabels() {}

  /// Rewords a job's error message or note for the job form.
  public static String ofJob(String message) {
    String text = replace(message, PHRASES);
    return OPTION
        .matcher(text)
        .replaceAll(found ->
            MessageSentences.isQuoted(text, found.start())
                ? "$0"
                : Matcher.quoteReplacement(label(found)));
  }

  /// Rewords an SQL query's error message or note. The SQL page also has a field for `--answer`.
  public static String ofQuery(String message) {
    return ofJob(replace(message, ANSWERS));
  }

  /// Returns the replacement for a match of `OPTION`. For example, `add --each` becomes `choose
  /// “One result for each file”`, and `add --header 1` becomes `enter 1 under “Header lines”`.
  private static String label(MatchResult option) {
    String label = "“" + LABELS.get(option.group(2)) + "”";
    boolean startsWithAdd = option.group(1) != null;
    return option.group(3) == null
        ? (startsWithAdd ? "choose " : "") + label
        : (startsWithAdd ? "enter " : "") + option.group(3) + " under " + label;
  }

  private static String replace(String message, List<Phrase> phrases) {
    String text = message;
    for (Phrase phrase : phrases) {
      String before = text;
      text =
          phrase
              .pattern()
              .matcher(before)
              .replaceAll(found ->
                  MessageSentences.isQuoted(before, found.start()) ? "$0" : phrase.replacement());
    }
    return text;
  }
}
