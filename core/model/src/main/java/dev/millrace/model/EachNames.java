package dev.millrace.model;

import dev.millrace.base.Text;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Derives input labels and output names for a job that produces one output per input (`--each`).
/// It does no I/O.
///
/// Each input's label is a relative path, and its output is stored at that path under the job's
/// output folder.
public final class EachNames {
  private static final int LISTED_PATHS = 20;

  /// Matches a file extension. An extension must contain a letter, so `access.1` and `dose0.5` have
  /// none. A compression suffix is included, as in `reads.fastq.gz`.
  private static final Pattern EXTENSION =
      Pattern.compile("(?i)(?<=[^/])\\.\\d*[a-z][a-z\\d]*(?:\\.(?:b?gz|zst|bz2|xz))?\\z");

  private EachNames() {}

  /// The label of an object that a prefix selects: its path below the last `/` of the prefix.
  public static String label(String prefix, String key) {
    return key.substring(prefix.lastIndexOf('/') + 1);
  }

  /// Returns the path of an input's output. The path is a folder if the program produces several
  /// files.
  ///
  /// If the job has an output extension, that replaces the input's: `a.bam` can become `a.vcf`.
  /// Otherwise, the output keeps the input's name, unless a built-in program (an *instruction*)
  /// changes the format. For example, `compress` turns `a.bam` into `a.bam.zst`.
  ///
  /// In a job that runs once per row of a parameter table (`rows`), the label stands for a row, and
  /// [ParameterRows] derives the file name from it.
  public static String output(Program program, String label) {
    String extension = program.settings().outputExtension();
    if (!extension.isEmpty()) {
      String stem =
          program.settings().rows()
              ? ParameterRows.fileName(label)
              : EXTENSION.matcher(label).replaceFirst("");
      return stem + "." + extension;
    }
    if (!(program instanceof Program.Instruction instruction)) {
      return program.settings().rows() ? ParameterRows.fileName(label) : label;
    }
    // `endsWith` recognises both `--format gzip` and `--format=gzip`. In the default case, a SQL
    // query's output gets the extension of its result format, and any other keeps its name.
    return switch (instruction.name()) {
      case "compress" ->
          label
              + (instruction.arguments().stream().anyMatch(it -> it.endsWith("gzip"))
                  ? ".gz"
                  : ".zst");
      case "archive" ->
          label
              + (instruction.arguments().stream().anyMatch(it -> it.endsWith("tar.zst"))
                  ? ".tar.zst"
                  : ".zip");
      case "decompress" -> label.replaceFirst("(?<=[^/])\\.(zst|gz)$", "");
      default -> InputQuery.of(program).map(query -> query.output(label)).orElse(label);
    };
  }

  /// Returns the path of an output without the extensions that [#output] may have added.
  public static String stem(String output) {
    return output.replaceFirst("\\.(tar\\.zst|zst|gz|zip|[ct]sv|jsonl?|parquet|table)$", "");
  }

  /// Like [#stem(String)], for a program that may have its own output extension.
  public static String stem(Program program, String output) {
    String suffix = "." + program.settings().outputExtension();
    return suffix.length() > 1 && output.endsWith(suffix)
        ? output.substring(0, output.length() - suffix.length())
        : stem(output);
  }

  /// Returns the entry of `outputs` that a file belongs to. If the program produces a folder for
  /// each input, that is the nearest enclosing folder, such as `s1` for `s1/plots/a.png`. Otherwise
  /// it is the file itself.
  ///
  /// @param path the file's path, relative to the job's output
  /// @param outputs the output paths of all inputs
  /// @param files whether the program produces a folder of files for each input, rather than a
  ///   single file
  public static Optional<String> outputOf(String path, Set<String> outputs, boolean files) {
    if (!files) {
      return Optional.of(path).filter(outputs::contains);
    }
    for (int end = path.lastIndexOf('/'); end > 0; end = path.lastIndexOf('/', end - 1)) {
      if (outputs.contains(path.substring(0, end))) {
        return Optional.of(path.substring(0, end));
      }
    }
    return Optional.empty();
  }

  /// Returns the output that contains a file written by a job of `program`.
  public static Optional<String> outputOf(String path, Set<String> outputs, Program program) {
    // A command declares whether its result consists of files. For any other program, assume that
    // it does unless the path is itself an output.
    boolean files =
        program instanceof Program.Executable command ? command.files() : !outputs.contains(path);
    return outputOf(path, outputs, files);
  }

  /// Returns a note that lists the outputs whose inputs no longer exist.
  ///
  /// @param removed whether those outputs were deleted (`--prune`) rather than kept
  public static String orphanNote(Collection<String> outputs, boolean removed) {
    String what =
        outputs.size() == 1
            ? "1 output whose input is gone"
            : outputs.size() + " outputs whose inputs are gone";
    return removed
        ? "removed " + what + ": " + listed(outputs)
        : "kept " + what + ": " + listed(outputs) + ": use --prune to remove them";
  }

  /// Formats paths for a message. A long list is truncated, and ends with the number of omitted
  /// paths.
  public static String listed(Collection<String> paths) {
    return Text.abridged(
        paths.stream().sorted().map(path -> "'" + Text.printable(path) + "'").toList(),
        LISTED_PATHS);
  }
}
