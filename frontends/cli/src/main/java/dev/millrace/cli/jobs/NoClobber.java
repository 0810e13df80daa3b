package dev.millrace.cli.jobs;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.UsageException;
import dev.millrace.model.JobOptions;
import dev.millrace.model.Overwrite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Implements the `--no-clobber` option of `run` and `sql`, which makes a job fail instead of
/// replacing an existing output file.
final class NoClobber {
  static final String HELP =
      "Fail instead of replacing an existing file, including one that is saved while the job runs";

  private NoClobber() {}

  /// Refuses a local output that can't be protected or already exists, before anything runs.
  ///
  /// @param each whether `--each` was given, so that the output is a folder
  static void check(Arguments arguments, Optional<String> output, boolean each, Session session) {
    Optional<String> local =
        output.filter(word -> !word.equals("-") && !word.startsWith(ObjectName.SCHEME));
    if (!arguments.flag(RunArguments.NO_CLOBBER) || local.isEmpty()) {
      return;
    }
    if (each) {
      throw new UsageException(
          "--no-clobber can't protect a local folder: use -o mr://BUCKET/PREFIX/");
    }
    requireAbsent(session.path(local.get()));
  }

  static void requireAbsent(Path output) {
    if (Files.isRegularFile(output)) {
      throw new MillraceException(
          ErrorCode.PRECONDITION_FAILED,
          "output '%s': a file with this name exists: rename it, or choose another output"
              .formatted(Text.printable(output.toString())));
    }
  }

  /// Protects stored files, if the option was given.
  static JobOptions apply(Arguments arguments, JobOptions options) {
    return arguments.flag(RunArguments.NO_CLOBBER)
        ? options.with(Overwrite.of(Overwrite.Mode.NEVER))
        : options;
  }

  /// If the option was given, returns a local output that may not replace an existing file.
  static RunOutput apply(Arguments arguments, RunOutput sink) {
    return arguments.flag(RunArguments.NO_CLOBBER) && sink instanceof RunOutput.Local local
        ? new RunOutput.Local(local.target(), local.file(), false)
        : sink;
  }
}
