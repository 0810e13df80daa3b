package dev.millrace.cli.help;

import java.util.List;

/// The descriptions of all commands and programs. The manual page and the completion scripts are
/// generated from them.
///
/// @param common the global options, which every command accepts
public record Manual(
    List<CommandPage> commands, List<OptionLine> common, List<ProgramPage> programs) {
  public Manual {
    commands = List.copyOf(commands);
    common = List.copyOf(common);
    programs = List.copyOf(programs);
  }
}
