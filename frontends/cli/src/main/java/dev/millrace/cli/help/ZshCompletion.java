package dev.millrace.cli.help;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Generates the zsh completion script, which consists of `_arguments` specifications built from
/// the [Manual]. Buckets and keys are completed only while a node is running, because the script
/// asks the node for them.
public final class ZshCompletion {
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
    specs.forEach(spec -> script.append("    ").append(quoted(spec)).append('\n'));
    script.append("  )\n  _describe ").append(what).append(" all\n}\n");
  }

  /// Generates `_millrace_of_program`, which completes the words after `millrace run PROGRAM`.
  private void program(List<ProgramPage> programs) {
    script.append("# What stands after a program's name.\n_millrace_of_program() {\n");
    script.append("  case $words[1] in\n");
    for (ProgramPage program : programs) {
      script.append("    ").append(program.name()).append(") _arguments -s \"$common[@]\"");
      program
          .options()
          .forEach(
              option -> specs(option).forEach(spec -> script.append(' ').append(quoted(spec))));
      if (!program.choices().isEmpty()) {
        String choices = String.join(" ", program.choices());
        script.append(' ').append(quoted("1:argument:(" + choices + ")"));
      }
      script.append(" '*:input:_millrace_inputs' ;;\n");
    }
    script.append("    *) _arguments \"$common[@]\" '*:input:_millrace_inputs' ;;\n  esac\n}\n\n");
  }

  /// Generates the main function, `_millrace`, which completes a command's name, and then that
  /// command's options and arguments.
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
          .append(quoted("1:" + escaped(label) + ":(" + String.join(" ", choices) + ")"))
          .append('\n');
    }
    if (choices.isEmpty() || !WordKind.of(label).isEmpty()) {
      script.append("        ").append(quoted("*:" + escaped(label) + ":" + rest)).append('\n');
    }
  }

  private void option(OptionLine option, String indent) {
    specs(option).forEach(spec -> script.append(indent).append(quoted(spec)).append('\n'));
  }

  /// Returns an `_arguments` specification for each name of the option. Unless the option is
  /// repeatable, each name excludes the others. An example is `(-o --output)--output=[Where to
  /// write]:FILE:_files`.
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

  private static String spec(String name, String text) {
    return name + ":" + text.replace("\\", "\\\\").replace(":", "\\:");
  }

  private static String escaped(String text) {
    return text.codePoints()
        .mapToObj(code ->
            (code == '[' || code == ']' || code == ':' || code == '\\' ? "\\" : "")
                + Character.toString(code))
        .collect(Collectors.joining());
  }

  private static String quoted(String text) {
    return "'" + text.replace("'", "'\\''") + "'";
  }
}
