package dev.millrace.system.crash;

import dev.millrace.model.JobOptions;
import dev.millrace.model.Overwrite;
import dev.millrace.model.Program;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The jobs of the campaign. All of them read [JobInput]. [JobAnswers] has their answers.
enum JobShape {
  COMPRESS,
  COUNT,
  GREP,
  SORT,
  /// A command on each piece.
  COMMAND,
  /// A command on each piece, and a second one over all results.
  REDUCE,
  /// A command that leaves files.
  FILES,
  SPLIT,
  /// A command that fails on one piece until a certain file exists on the machine.
  FAILING;

  static final String LABEL = "input";

  static final int SPLIT_LINES = 20_000;
  static final String NEEDLE = "7f";
  static final String PART = "part-";

  /// @param flag the file that [#FAILING] looks for
  Program program(Path flag) {
    return switch (this) {
      case COMPRESS -> instruction("compress", "--format", "gzip");
      case COUNT -> instruction("count");
      case GREP -> instruction("grep", NEEDLE);
      case SORT -> instruction("sort");
      case COMMAND -> command("sleep 0.03; tr a-f A-F");
      case REDUCE ->
          new Program.Executable(
              "sleep 0.03; wc -l",
              Program.Cut.LINES,
              Optional.of("sleep 0.1; awk '{n += $1} END {print n}'"),
              false,
              List.of());
      case FILES ->
          new Program.Executable(
              "sleep 0.03; cat > \"$MILLRACE_OUT/" + PART + "$MILLRACE_PIECE\"",
              Program.Cut.LINES,
              Optional.empty(),
              true,
              List.of());
      case SPLIT -> instruction("split", "-l", Integer.toString(SPLIT_LINES));
      case FAILING ->
          command(
              "cat > p; if ! test -e '%s' && grep -q %s p; then exit 3; fi; cat p"
                  .formatted(flag, JobInput.MARK));
    };
  }

  private static Program instruction(String name, String... arguments) {
    return new Program.Instruction(name, List.of(arguments));
  }

  private static Program command(String text) {
    return new Program.Executable(text, Program.Cut.LINES, Optional.empty(), false, List.of());
  }

  /// The command runs without a sandbox when it needs a file of the machine. It may replace the
  /// older file that the writer sometimes stores first.
  JobOptions options() {
    JobOptions usual = JobOptions.USUAL;
    return new JobOptions(usual.limits(), this == FAILING, usual.priority()).with(Overwrite.ALWAYS);
  }

  /// Whether the answer consists of files.
  boolean files() {
    return this == FILES || this == SPLIT;
  }

  /// A file that the answer always has.
  String firstFile() {
    return this == SPLIT ? "xaa" : PART + "0";
  }
}
