package dev.millrace.cli.jobs;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.UsageException;
import dev.millrace.cli.command.ValueParser;
import dev.millrace.model.Program.Cut;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// The options of `run` and `rules` that control how a shell command's input is split into pieces,
/// each of which is processed by one task. They are parsed into a `Cut`.
final class CutOptions {
  static final String KEEP_HEADER = "--keep-header";
  static final String HEADER_PREFIX = "--header-prefix";
  private static final String SPLIT = "--split";
  private static final String START = "--record-start";
  private static final String END = "--record-end";
  private static final String LINES = "--record-lines";
  private static final String HEADER = "--header";
  static final List<String> ALL =
      List.of(SPLIT, START, END, LINES, HEADER, HEADER_PREFIX, KEEP_HEADER);

  private CutOptions() {}

  static Syntax define(Syntax syntax) {
    return syntax
        .value(
            "auto|lines|csv|fasta|fastq|records|bytes|whole|none",
            "Run the command on each piece of the input, and join the outputs. 'auto' detects each file's format, 'whole' runs the command once per file, and 'none' once for all files (default: split only where that can't change the result)",
            SPLIT)
        .value("TEXT", "Start a new record at each line that begins with TEXT", START)
        .value("TEXT", "End a record at each line that begins with TEXT", END)
        .value("N", "The number of lines in each record", LINES)
        .value(
            "N",
            "Treat the first N lines of each file as a header, and repeat them at the start of every piece",
            HEADER)
        .value(
            "TEXT",
            "Treat leading lines that begin with TEXT as a header. It is passed to every piece, and appears once in the result",
            HEADER_PREFIX)
        .flag(
            "If the command prints the same header for every piece, include it only once in the result",
            KEEP_HEADER);
  }

  /// Returns the `Cut` for inputs that aren't split, and rejects the options that would split them.
  /// `--keep-header` and `--header-prefix` are still allowed, because they also merge the headers
  /// of the tasks' outputs. With `--each`, outputs aren't joined, so those two are rejected as
  /// well. `--split whole` is always allowed, because it also means "don't split".
  ///
  /// @param option the option that rules out splitting: `--each`, `--rows` or `--as-file`
  private static Cut unsplitCut(Arguments arguments, String option) {
    for (String other : ALL) {
      boolean mergesOutputHeaders =
          (other.equals(KEEP_HEADER) || other.equals(HEADER_PREFIX))
              && !option.equals(RunArguments.EACH);
      if (arguments.flag(other)
          && !mergesOutputHeaders
          && !(other.equals(SPLIT) && arguments.value(SPLIT).orElseThrow().equals("whole"))) {
        throw new UsageException(
            other + ": inputs are not split when you use " + option + ": use only one of them");
      }
    }
    return new Cut(Cut.Unit.WHOLE, 0, "");
  }

  static Cut parse(Arguments arguments) {
    if (arguments.value(HEADER_PREFIX).filter(String::isEmpty).isPresent()) {
      throw new UsageException(
          HEADER_PREFIX
              + ": it is empty: specify the text that header lines start with, such as '#'");
    }
    for (String option :
        List.of(RunArguments.EACH, ExecutableOptions.ROWS, ExecutableOptions.AS_FILE)) {
      if (arguments.flag(option)) {
        return unsplitCut(arguments, option);
      }
    }
    List<String> recordOptions = Stream.of(START, END, LINES).filter(arguments::flag).toList();
    Cut.Unit unit =
        arguments
            .value(SPLIT)
            .map(CutOptions::unit)
            .orElse(recordOptions.isEmpty() ? Cut.Unit.EXACT : Cut.Unit.RECORDS);
    if (unit == Cut.Unit.RECORDS && recordOptions.isEmpty()) {
      throw new UsageException(
          "--split records: add --record-end TEXT, --record-start TEXT or --record-lines N");
    }
    if (unit != Cut.Unit.RECORDS && !recordOptions.isEmpty()) {
      throw new UsageException(
          recordOptions.getFirst() + " works only with --split records: use only one of them");
    }
    if (recordOptions.size() > 1) {
      throw new UsageException(
          String.join(" and ", recordOptions)
              + " each define what a record is: use only one of them");
    }
    Cut cut =
        new Cut(
            unit,
            arguments.integer(HEADER).orElse(0),
            arguments.value(END).orElse(""),
            arguments.value(START).orElse(""),
            arguments.integer(LINES).orElse(0));
    if (recordOptions.contains(LINES) && cut.recordLines() < 1) {
      throw new UsageException(LINES + " '" + cut.recordLines() + "': use 1 or more");
    }
    if (arguments.flag(KEEP_HEADER)
        && !arguments.flag(HEADER_PREFIX)
        && cut.headerLines() == 0
        && unit != Cut.Unit.WHOLE) {
      throw new UsageException(
          KEEP_HEADER
              + ": the pieces have no header: add --header 1 or --split whole, or use --header-prefix");
    }
    return cut;
  }

  private static Cut.Unit unit(String word) {
    return ValueParser.parse(
        SPLIT,
        word,
        it -> Cut.Unit.valueOf(it.toUpperCase(Locale.ROOT)),
        "choose auto, lines, csv, fasta, fastq, records, bytes, whole or none");
  }
}
