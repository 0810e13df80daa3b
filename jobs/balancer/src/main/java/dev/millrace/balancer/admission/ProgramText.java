package dev.millrace.balancer.admission;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.Program;
import dev.millrace.model.Program.Shipped;
import dev.millrace.model.Step;
import dev.millrace.model.WithFiles;
import java.util.List;

/// Limits the size of a program's text: its command or instruction name, arguments, settings and
/// file names. The text is part of the job's record, and stays in memory, along with everything
/// derived from it, while the job runs.
public final class ProgramText {
  /// The size limit for all arguments of an instruction, or for the commands and names of an
  /// executable. It is half of what Linux accepts on a command line.
  static final long MAX_BYTES = ByteUnits.MIB;

  /// The size limit for the prefix that identifies the first or last line of a record.
  static final int MAX_LINE_PREFIX_BYTES = (int) (4 * ByteUnits.KIB);

  /// The additional size allowed for the names and versions of a long list of `--with` files.
  private static final long MAX_FILE_LIST_BYTES = 6 * ByteUnits.MIB;

  /// The overhead counted for each argument, in addition to its bytes.
  private static final int ARGUMENT_OVERHEAD_BYTES = 16;

  private ProgramText() {}

  /// @throws MillraceException INVALID_ARGUMENT if the text is too long. The message includes the
  ///   program and the limit
  static void check(Program program) {
    // A long list of `--with` files has a limit of its own, so `bytes` leaves it out and
    // `listBytes` is its size. A short list counts as part of the text, and `listBytes` is 0.
    long bytes =
        WithFiles.areMany(program)
            ? bytes(program.with(program.settings().withFiles(List.of())))
            : bytes(program);
    long listBytes = bytes(program) - bytes;
    if (listBytes > MAX_FILE_LIST_BYTES) {
      throw MillraceException.invalid(
          "--with: the list of its files takes %s, and the limit is %s: specify a smaller folder, or move it to a shorter path"
              .formatted(ByteUnits.format(listBytes), ByteUnits.format(MAX_FILE_LIST_BYTES)));
    }
    if (bytes > MAX_BYTES) {
      throw MillraceException.invalid(
          "%s: it has %s, more than the %s of text a job may have, counting %s bytes more for each argument: %s"
              .formatted(
                  describe(program),
                  ByteUnits.format(bytes),
                  ByteUnits.format(MAX_BYTES),
                  ARGUMENT_OVERHEAD_BYTES,
                  remedy(program)));
    }
    if (program instanceof Program.Executable executable) {
      checkLine("--header-prefix", executable.settings().headerPrefix());
      checkLine("record start", executable.cut().recordStart());
      checkLine("record end", executable.cut().recordEnd());
    }
  }

  private static void checkLine(String what, String text) {
    if (utf8Length(text) > MAX_LINE_PREFIX_BYTES) {
      throw MillraceException.invalid(
          "%s: it has more than %s bytes: specify only the beginning of that line"
              .formatted(what, MAX_LINE_PREFIX_BYTES));
    }
  }

  private static String describe(Program program) {
    return switch (program) {
      case Program.Instruction instruction ->
          "program '" + Text.printable(instruction.name()) + "'";
      case Program.Executable _ -> "command";
    };
  }

  private static String remedy(Program program) {
    return switch (program) {
      case Program.Instruction _ -> "give fewer or shorter ones";
      case Program.Executable step when step.isStep() ->
          "use fewer binds, or put the command into a bound file";
      case Program.Executable _ -> "put the command into a file and send it along with --ship";
    };
  }

  public static long bytes(Program program) {
    return bytesWithoutSettings(program)
        + program.settings().step().stream()
            .flatMap(Step::texts)
            .mapToLong(ProgramText::argumentBytes)
            .sum()
        + program.settings().withVersions().stream()
            .mapToLong(file -> argumentBytes(file.toString()))
            .sum()
        + program.settings().words().stream().mapToLong(ProgramText::argumentBytes).sum();
  }

  private static long bytesWithoutSettings(Program program) {
    return switch (program) {
      case Program.Instruction instruction ->
          utf8Length(instruction.name())
              + instruction.arguments().stream().mapToLong(ProgramText::argumentBytes).sum();
      case Program.Executable executable ->
          utf8Length(executable.command())
              + executable.reduce().map(ProgramText::utf8Length).orElse(0L)
              + utf8Length(executable.cut().recordStart() + executable.cut().recordEnd())
              + executable.shipped().stream()
                  .map(Shipped::name)
                  .mapToLong(ProgramText::argumentBytes)
                  .sum();
    };
  }

  private static long argumentBytes(String argument) {
    return ARGUMENT_OVERHEAD_BYTES + utf8Length(argument);
  }

  private static long utf8Length(String text) {
    return text.getBytes(UTF_8).length;
  }
}
