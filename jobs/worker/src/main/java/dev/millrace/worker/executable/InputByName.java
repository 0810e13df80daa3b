package dev.millrace.worker.executable;

import static dev.millrace.base.MillraceException.invalid;

import dev.millrace.base.MillraceException;
import dev.millrace.model.Program.Cut;
import dev.millrace.model.Program.Executable;
import dev.millrace.program.Placeholder;
import dev.millrace.worker.view.InputFile;
import java.io.OutputStream;
import java.util.Set;

/// An input that a job's shell command opens by path, as in `samtools view {}`, instead of reading
/// it from standard input. Standard input is then empty, so only the bytes that the command reads
/// are fetched.
record InputByName(InputFile file) implements ProgramRun.Feed {
  @Override
  public void writeTo(OutputStream stdin) {}

  /// Returns the program in the form in which it runs. If the command opens its input by path,
  /// because of `--as-file` or because an `--each` command refers to that path, the result has
  /// `asFile` set and takes whole inputs. Any other program is returned unchanged.
  ///
  /// A command refers to the path with the variable `MILLRACE_FILE`, or with the placeholder `{}`,
  /// which the result has replaced by that variable. With the setting `keepBraces`, `{}` is
  /// ordinary text and only the variable counts.
  ///
  /// @throws MillraceException INVALID_ARGUMENT for options that conflict with passing the input by
  ///   name
  static Executable resolve(Executable program) {
    boolean keepBraces = program.settings().keepBraces();
    String command = keepBraces ? program.command() : Placeholder.replace(program.command());
    boolean refersToInputPath =
        keepBraces
            ? command.contains(Placeholder.VARIABLE)
            : Placeholder.refersToInput(program.command());
    if (!program.settings().asFile() && !(program.settings().each() && refersToInputPath)) {
      return program;
    }
    if (program.settings().unpack()) {
      throw invalid("--unpack: {} is the stored file: unpack it in the command, as in 'zcat {}'");
    }
    // The command contains `{}`, but only where it isn't replaced, such as in single quotes.
    if (!refersToInputPath && !keepBraces && program.command().contains("{}")) {
      throw invalid(
          "--as-file: {} is not replaced in single quotes: write it without quotes, or use \"$MILLRACE_FILE\"");
    }
    // The cut says how inputs are split among tasks.
    Cut cut = program.cut();
    if (!program.settings().each()
        && !Set.of(Cut.Unit.WHOLE, Cut.Unit.AUTO, Cut.Unit.NONE).contains(cut.unit())) {
      throw invalid(
          "--as-file: each input is passed as a whole file: remove the options that split it");
    }
    return new Executable(
        command,
        new Cut(Cut.Unit.WHOLE, cut.headerLines(), ""),
        program.reduce(),
        program.files(),
        program.shipped(),
        program.settings().withAsFile(true));
  }
}
