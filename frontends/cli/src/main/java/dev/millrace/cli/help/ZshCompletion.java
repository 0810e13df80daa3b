package dev.millrace.cli.help;

import dev.millrace.base.ShellWords;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Generates the zsh completion script, which consists of `_arguments` specifications built from
/// the [Manual]. Buckets and keys are completed only while a node is running, because the script
/// asks the node for them.
///
/// A *label* is the usage text for an argument, such as `ls|rm BUCKET`. Its lower-case words are
/// literal choices. Its upper-case placeholders determine the [WordKind]s to complete, such as
/// local files, jobs, or *names* (buckets and stored files).
///
/// In zsh, `1:TEXT:ACTION` specifies the first argument, and `*:TEXT:ACTION` all further ones.
/// `*::TEXT:->STATE` instead sets `$state`, and reduces `$words` to the words that remain, so that
/// the script can go on to complete them itself.
public final class ZshCompletion {
  /// The start of the script. `_millrace_ask names` (or `jobs`) reads the node's process id from
  /// the file `node` in its home. If that process is alive, it runs `millrace completion` to get
  /// the candidates that begin with `$PREFIX`, the text typed so far. `$millrace` is the command as
  /// the user typed it, and is set by the main function.
  private static final String HEAD =
      """
      #compdef millrace
      # Completion of millrace for zsh, made by 'millrace completion zsh'. In ~/.zshrc, after compinit:
      #   source <(millrace completion zsh)

      # Adds what a node that runs answers to: completion names|jobs BEGINNING
      _millrace_ask() {
        local home=${MILLRACE_HOME:-$HOME/.millrace} process
        { read -r process _ < $home/node } 2> /dev/null || return 1
        kill -0 $process 2> /dev/null || return 1
        local -a found
        found=(${(f)"$($millrace completion $1 $PREFIX 2> /dev/null)"})
        compadd -S '' -- $found
      }
      _millrace_names() { _millrace_ask names }
      _millrace_jobs() { _millrace_ask jobs }
      _millrace_inputs() { _alternative 'names:stored object:_millrace_names' 'files:file:_files' }

      """;

  private final StringBuilder script = new StringBuilder();

  private ZshCompletion() {}

  public static String of(Manual manual) {
    ZshCompletion zsh = new ZshCompletion();
    zsh.script.append(HEAD);
    zsh.described(
        "commands",
        manual.commands().stream().map(one -> spec(one.name(), one.summary())).toList());
    zsh.described(
        "programs",
        manual.programs().stream().map(one -> spec(one.name(), one.summary())).toList());
    zsh.script.append(
        "_millrace_program_or_input() { _alternative 'programs:program:_millrace_programs'"
            + " 'inputs:input:_millrace_inputs' }\n\n");
    zsh.program(manual.programs());
    zsh.commands(manual);
    return zsh.script.toString();
  }

  /// Generates the function `_millrace_WHAT`, which offers a list of names with descriptions.
  ///
  /// @param specs one `name:description` for each name
  private void described(String what, List<String> specs) {
    script.append("_millrace_").append(what).append("() {\n  local -a all=(\n");
    specs.forEach(spec -> script.append("    ").append(ShellWords.literal(spec)).append('\n'));
    script.append("  )\n  _describe ").append(what).append(" all\n}\n");
  }

  /// Generates `_millrace_of_program`, which completes the words after `millrace run PROGRAM`. In
  /// it, `$words[1]` is the program's name, and `$common` holds the options of every command.
  private void program(List<ProgramPage> programs) {
    script.append("# What stands after a program's name.\n_millrace_of_program() {\n");
    script.append("  case $words[1] in\n");
    for (ProgramPage program : programs) {
      script.append("    ").append(program.name()).append(") _arguments -s \"$common[@]\"");
      program
          .options()
          .forEach(option ->
              specs(option).forEach(spec -> script.append(' ').append(ShellWords.literal(spec))));
      if (!program.choices().isEmpty()) {
        String choices = String.join(" ", program.choices());
        script.append(' ').append(ShellWords.literal("1:argument:(" + choices + ")"));
      }
      script.append(" '*:input:_millrace_inputs' ;;\n");
    }
    script.append("    *) _arguments \"$common[@]\" '*:input:_millrace_inputs' ;;\n  esac\n}\n\n");
  }

  /// Generates the main function, `_millrace`, which completes a command's name, and then that
  /// command's options and arguments. The array `common` holds the options that all commands share,
  /// and `own` holds the specifications for the chosen command.
  private void commands(Manual manual) {
    script.append("_millrace() {\n  local millrace=$words[1] curcontext=$curcontext state\n");
    script.append("  local -a common=(\n");
    manual.common().forEach(option -> option(option, "    "));
    script.append("  )\n  _arguments -C \"$common[@]\" '1:command:_millrace_commands'");
    script.append(" '*::argument:->argument'\n  [[ $state == argument ]] || return\n");
    script.append("  case $words[1] in\n");
    for (CommandPage command : manual.commands()) {
      script.append("    ").append(command.name()).append(")\n      local -a own=(\n");
      command.options().forEach(option -> option(option, "        "));
      boolean programs = WordKind.of(command.words()).contains(WordKind.PROGRAMS);
      if (programs) {
        script.append("        '1:program or input:_millrace_program_or_input'\n");
        script.append("        '*::argument:->program'\n");
      } else if (!command.words().isEmpty()) {
        words(command.words());
      }
      script.append("      )\n      state=\n      _arguments -C \"$common[@]\" \"$own[@]\"\n");
      script.append(programs ? "      [[ $state != program ]] || _millrace_of_program\n" : "");
      script.append("      ;;\n");
    }
    script.append("  esac\n}\n\n");
    // If zsh has autoloaded this file as the function `_millrace`, complete right away. The second
    // line registers the function, for when the script is sourced.
    script.append("[[ ${funcstack[1]} != _millrace ]] || _millrace \"$@\"\n");
    script.append("(( ! $+functions[compdef] )) || compdef _millrace millrace ./millrace\n");
  }

  /// Adds the specifications for a command's positional arguments. The literal words in the label,
  /// such as `ls` or `rm`, are offered for the first argument (`1:`), and its placeholders
  /// determine what is offered for all others (`*:`).
  private void words(String label) {
    List<String> choices = WordKind.choices(label);
    String rest = action(label);
    if (!choices.isEmpty()) {
      script
          .append("        ")
          .append(
              ShellWords.literal("1:" + escaped(label) + ":(" + String.join(" ", choices) + ")"))
          .append('\n');
    }
    if (choices.isEmpty() || !WordKind.of(label).isEmpty()) {
      script
          .append("        ")
          .append(ShellWords.literal("*:" + escaped(label) + ":" + rest))
          .append('\n');
    }
  }

  private void option(OptionLine option, String indent) {
    specs(option)
        .forEach(spec -> script.append(indent).append(ShellWords.literal(spec)).append('\n'));
  }

  /// Returns an `_arguments` specification for each name of the option, such as:
  ///
  /// ```
  /// (-o --output)--output=[Where to write]:FILE:_files
  /// ```
  ///
  /// The names in parentheses are no longer offered once this option has been typed. A repeatable
  /// option has `*` there instead.
  private static List<String> specs(OptionLine option) {
    String others = option.repeatable() ? "*" : "(" + String.join(" ", option.names()) + ")";
    boolean valued = !option.value().isEmpty();
    return option.names().stream()
        .map(name ->
            others
                + name
                + (valued && name.startsWith("--") ? "=" : "")
                + "["
                + escaped(option.text())
                + "]"
                + (valued ? ":" + escaped(option.value()) + ":" + action(option.value()) : ""))
        .toList();
  }

  /// Returns the zsh action that completes an argument with this label, or a space if there is
  /// none.
  private static String action(String label) {
    Set<WordKind> kinds = WordKind.of(label);
    List<String> choices = WordKind.choices(label);
    if (kinds.contains(WordKind.FILES)) {
      return kinds.contains(WordKind.NAMES) ? "_millrace_inputs" : "_files";
    }
    if (kinds.isEmpty() && !choices.isEmpty()) {
      return "(" + String.join(" ", choices) + ")";
    }
    return kinds.stream()
        .map(kind ->
            switch (kind) {
              case FILES -> "_files";
              case FOLDERS -> "_files -/";
              case NAMES -> "_millrace_names";
              case JOBS -> "_millrace_jobs";
              case PROGRAMS -> "_millrace_programs";
              case COMMANDS -> "_millrace_commands";
            })
        .findFirst()
        .orElse(" ");
  }

  /// Returns the `name:description` entry for a command or program, as `_describe` expects it.
  private static String spec(String name, String text) {
    return name + ":" + text.replace("\\", "\\\\").replace(":", "\\:");
  }

  /// Escapes the characters that are special in an `_arguments` specification.
  private static String escaped(String text) {
    return text.codePoints()
        .mapToObj(code ->
            (code == '[' || code == ']' || code == ':' || code == '\\' ? "\\" : "")
                + Character.toString(code))
        .collect(Collectors.joining());
  }
}
