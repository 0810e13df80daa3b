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

/// How much text a program may consist of. It is a part of the job's record, and as long as the job
/// is under way it is in memory, with what is made of it.
public final class ProgramText {
  /// The most bytes of all arguments of an instruction, or of the commands and names of an
  /// executable. It is half of what Linux takes on a command line.
  static final long MAX_BYTES = ByteUnits.MIB;

  /// The most bytes of the text with which the first or the last line of a record begins.
  static final int RECORD_END_BYTES = (int) (4 * ByteUnits.KIB);

  /// The most bytes that the names and versions of many `--with` files may take in addition.
  private static final long MAX_FILE_LIST_BYTES = 6 * ByteUnits.MIB;

  /// What one argument takes besides its bytes.
  private static final int EACH_BYTES = 16;

  private ProgramText() {}

  /// @throws MillraceException INVALID_ARGUMENT that names the program and the limit
  static void check(Program program) {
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
                  named(program),
                  ByteUnits.format(bytes),
                  ByteUnits.format(MAX_BYTES),
                  EACH_BYTES,
                  remedy(program)));
    }
    if (program instanceof Program.Executable executable) {
      checkLine("--header-prefix", executable.settings().headerPrefix());
      checkLine("record start", executable.cut().recordStart());
      checkLine("record end", executable.cut().recordEnd());
    }
  }

  private static void checkLine(String what, String text) {
    if (utf8(text) > RECORD_END_BYTES) {
      throw MillraceException.invalid(
          "%s: it has more than %s bytes: specify only the beginning of that line"
              .formatted(what, RECORD_END_BYTES));
    }
  }

  private static String named(Program program) {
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
    return ownBytes(program)
        + program.settings().step().stream().flatMap(Step::texts).mapToLong(ProgramText::each).sum()
        + program.settings().withVersions().stream().mapToLong(file -> each(file.toString())).sum()
        + program.settings().words().stream().mapToLong(ProgramText::each).sum();
  }

  private static long ownBytes(Program program) {
    return switch (program) {
      case Program.Instruction instruction ->
          utf8(instruction.name())
              + instruction.arguments().stream().mapToLong(ProgramText::each).sum();
      case Program.Executable executable ->
          utf8(executable.command())
              + executable.reduce().map(ProgramText::utf8).orElse(0L)
              + utf8(executable.cut().recordStart() + executable.cut().recordEnd())
              + executable.shipped().stream().map(Shipped::name).mapToLong(ProgramText::each).sum();
    };
  }

  private static long each(String argument) {
    return EACH_BYTES + utf8(argument);
  }

  private static long utf8(String text) {
    return text.getBytes(UTF_8).length;
  }
}
