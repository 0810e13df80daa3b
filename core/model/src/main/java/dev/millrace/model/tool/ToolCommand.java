package dev.millrace.model.tool;

import dev.millrace.base.ShellWords;
import java.util.ArrayList;
import java.util.List;

/// Builds the `millrace run` options that run a standard tool, such as GNU `grep`, as a shell
/// command instead of Millrace's built-in equivalent (an instruction).
public final class ToolCommand {
  private static final List<String> DIGESTS = List.of("md5", "sha256");

  private ToolCommand() {}

  /// Returns the options that run the real tool with these arguments. For example, `count -l`
  /// becomes `--exec 'wc -l' --split whole`.
  ///
  /// @param hasSeveralInputs whether there are several inputs, in which case the outputs of `sort`
  ///   must be sorted together again
  static String of(String instruction, List<String> arguments, boolean hasSeveralInputs) {
    List<String> words = new ArrayList<>();
    words.add(tool(instruction, arguments));
    words.addAll(arguments);
    if (instruction.equals("checksum")) {
      words.removeIf(DIGESTS::contains);
    }
    String commandLine = ShellWords.line(words);
    String splitWhole = " --split whole";
    return switch (instruction) {
      // Status 1 of grep means that it found nothing.
      case "grep" -> "--exec " + ShellWords.quoted(commandLine + " || [ $? -eq 1 ]") + splitWhole;
      case "split" -> "--exec " + ShellWords.quoted(commandLine + " -") + " --files" + splitWhole;
      case "sort" ->
          "--exec "
              + ShellWords.quoted(commandLine)
              + splitWhole
              + (hasSeveralInputs ? " --reduce " + ShellWords.quoted(commandLine) : "");
      default -> "--exec " + ShellWords.quoted(commandLine) + splitWhole;
    };
  }

  private static String tool(String instruction, List<String> arguments) {
    return switch (instruction) {
      case "count" -> "wc";
      case "checksum" -> arguments.contains("md5") ? "md5sum" : "sha256sum";
      default -> instruction;
    };
  }
}
