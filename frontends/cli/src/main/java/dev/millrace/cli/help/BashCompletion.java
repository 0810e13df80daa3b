package dev.millrace.cli.help;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Generates the bash completion script, which consists of tables built from the [Manual] and a
/// function that reads them. Buckets and keys are completed only while a node is running, because
/// the script asks the node for them.
///
/// The tables are three shell functions: `_millrace_command`, `_millrace_program` and
/// `_millrace_value`. Each is a `case` statement that sets these variables:
///
/// - `options`: the option names to offer.
/// - `words`: the kinds of word to offer, such as `files` or `jobs` (see [WordKind]).
/// - `choices`: the literal words to offer, such as `low` and `high`.
///
/// The function `_millrace` scans the line typed so far to find the command, the program and any
/// option that awaits a value. It then calls the matching table, and offers what the variables say.
/// A *program* is what the command `run` runs: in `millrace run compress --level`, the command is
/// `run` and the program is `compress`.
public final class BashCompletion {
  /// The start of the script. It defines `_millrace_ask`, which gets bucket names, keys or job ids
  /// from a running node, and prints nothing if no node is running. The file `$home/node` begins
  /// with the node's process ID, and `kill -0` tests whether that process exists. `$millrace` is
  /// the executable as the user typed it.
  private static final String HEAD =
      """
      # Completion of millrace for bash, made by 'millrace completion bash'. In ~/.bashrc:
      #   source <(millrace completion bash)

      # What a node that runs answers to: completion names|jobs BEGINNING
      _millrace_ask() {
        local home=${MILLRACE_HOME:-$HOME/.millrace} process
        { read -r process _ < "$home/node"; } 2> /dev/null || return
        kill -0 "$process" 2> /dev/null || return
        "$millrace" completion "$@" 2> /dev/null
      }

      """;

  /// The part of the script that follows the tables. `_millrace` splits the line at spaces itself,
  /// because bash also splits words at `:` and `=`, which would break up `mr://lab/a`. It then
  /// completes the current word as one of three things:
  ///
  /// 1. The value of the preceding option, as in `--level VALUE`.
  /// 2. The value within the word, as in `--level=VALUE`.
  /// 3. An option name if the word begins with `-`, and otherwise a command or an argument.
  ///
  /// In the script, `typed` holds the words, and `current` is the one being completed. The loop
  /// stops before `current`, unless it skips `current` as the value of the option in `previous`. So
  /// `i == ${#typed[@]}` afterwards means case 1. A shell command (`--exec`) takes the program's
  /// place. Once a program is known, `${words/programs /}` stops offering program names.
  ///
  /// Bash replaces only the text after the word's last `:`, so the text up to there is removed from
  /// each completion: `mr://lab/a` becomes `//lab/a`. The last line keeps bash from adding a space
  /// after a sole completion that ends with `/`.
  private static final String BODY =
      """
      # Takes the lines on standard input as replies.
      _millrace_reply() {
        local reply
        while IFS= read -r reply; do
          COMPREPLY+=("$reply")
        done
      }

      # Replies of the kinds in $words, and of $choices, that begin with $1.
      _millrace_words() {
        local kind
        for kind in $words; do
          case $kind in
            files)
              [[ $1 == mr:* ]] || _millrace_reply < <(compgen -f -- "$1")
              compopt -o filenames 2> /dev/null
              ;;
            folders)
              _millrace_reply < <(compgen -d -- "$1")
              compopt -o filenames 2> /dev/null
              ;;
            names | jobs) _millrace_reply < <(_millrace_ask "$kind" "$1") ;;
            programs) _millrace_reply < <(compgen -W "$millrace_programs" -- "$1") ;;
            commands) _millrace_reply < <(compgen -W "$millrace_commands" -- "$1") ;;
          esac
        done
        _millrace_reply < <(compgen -W "$choices" -- "$1")
      }

      _millrace() {
        local millrace=${COMP_WORDS[0]} line=${COMP_LINE:0:COMP_POINT}
        local command= program= options= words= choices= current previous= word i
        local -a typed
        COMPREPLY=()
        # Of the words of bash some are parts of words, cut at : and =.
        read -ra typed <<< "$line"
        [[ $line == *[[:space:]] ]] && typed+=('')
        current=${typed[${#typed[@]} - 1]}
        for ((i = 1; i < ${#typed[@]} - 1; i++)); do
          word=${typed[i]}
          if [[ $word == --exec || $word == --exec=* ]]; then
            program=--exec
          fi
          if _millrace_value "$command" "$program" "$word"; then
            previous=$word
            i=$((i + 1))
          elif [[ $word != -* && -z $command ]]; then
            command=$word
          elif [[ $word != -* && $command == run && -z $program ]]; then
            program=$word
          fi
        done
        # The value of the option before it, or of the one that it is.
        if ((i == ${#typed[@]})) && [[ -n $previous ]]; then
          _millrace_value "$command" "$program" "$previous"
          _millrace_words "$current"
        elif [[ $current == --*=* ]]; then
          _millrace_value "$command" "$program" "${current%%=*}" && _millrace_words "${current#*=}"
          [[ $COMP_WORDBREAKS == *=* ]] || COMPREPLY=("${COMPREPLY[@]/#/${current%%=*}=}")
        else
          words=commands choices=
          [[ -z $command ]] || _millrace_command "$command"
          if [[ -n $program ]]; then
            words=${words/programs /}
            [[ $program == --exec ]] || _millrace_program "$program"
          fi
          if [[ $current == -* ]]; then
            _millrace_reply < <(compgen -W "$options $millrace_common" -- "$current")
          else
            _millrace_words "$current"
          fi
        fi
        if [[ $current == *:* && $COMP_WORDBREAKS == *:* ]]; then
          COMPREPLY=("${COMPREPLY[@]#"${current%"${current##*:}"}"}")
        fi
        [[ ${#COMPREPLY[@]} -ne 1 || ${COMPREPLY[0]} != */ ]] || compopt -o nospace 2> /dev/null
      }

      complete -F _millrace millrace ./millrace
      """;

  private final StringBuilder script = new StringBuilder();

  private BashCompletion() {}

  public static String of(Manual manual) {
    BashCompletion bash = new BashCompletion();
    bash.script.append(HEAD);
    bash.tables(manual);
    bash.script.append(BODY);
    return bash.script.toString();
  }

  /// Appends the three tables. Before them come three variables, with the names of all commands, of
  /// all programs, and of the global options (`millrace_common`).
  private void tables(Manual manual) {
    set("millrace_commands", manual.commands().stream().map(CommandPage::name).toList());
    set("millrace_programs", manual.programs().stream().map(ProgramPage::name).toList());
    set("millrace_common", names(manual.common()));
    script.append("\n# What a command takes.\n_millrace_command() {\n  case $1 in\n");
    for (CommandPage command : manual.commands()) {
      script.append("    ").append(command.name()).append(")\n");
      assign("options", names(command.options()));
      assign("words", kinds(command.words()));
      assign("choices", WordKind.choices(command.words()));
      script.append("      ;;\n");
    }
    script.append("  esac\n}\n\n# What run takes with a program.\n");
    script.append("_millrace_program() {\n  case $1 in\n");
    // Each program is also offered the general options of `run`, which are those that the help
    // lists under no heading, except for `--exec`.
    List<String> runOptions =
        manual.commands().stream()
            .filter(command -> command.name().equals("run"))
            .flatMap(command -> command.options().stream())
            .filter(option -> option.group().isEmpty() && !option.longName().equals("--exec"))
            .flatMap(option -> option.names().stream())
            .toList();
    for (ProgramPage program : manual.programs()) {
      script.append("    ").append(program.name()).append(")\n");
      List<String> options = new ArrayList<>(runOptions);
      options.addAll(names(program.options()));
      assign("options", options);
      assign("choices", program.choices());
      script.append("      ;;\n");
    }
    script.append("  esac\n}\n\n");
    addValueFunction(manual);
  }

  /// Generates `_millrace_value COMMAND PROGRAM OPTION`, which sets the completions for an option's
  /// value, and fails if the option takes none. Its cases match `COMMAND:PROGRAM:OPTION`, such as
  /// `run:compress:--level` or `get:*:--output`, and the first match wins.
  private void addValueFunction(Manual manual) {
    script.append("# What the value is that an option takes: of a command, a program, by name.\n");
    script.append("# Fails when it takes none.\n");
    script.append("_millrace_value() {\n  words= choices=\n  case $1:$2:$3 in\n");
    for (ProgramPage program : manual.programs()) {
      program.options().forEach(option -> addValueCase("run:" + program.name() + ":", option));
    }
    for (CommandPage command : manual.commands()) {
      // A command may have a flag with the same name as a global option that takes a value. List
      // such flags first, so that they are matched as taking no value.
      command.options().stream()
          .filter(option -> option.value().isEmpty())
          .filter(option ->
              manual.common().stream()
                  .anyMatch(common -> common.longName().equals(option.longName())))
          .forEach(option ->
              script.append(
                  "    " + command.name() + ":*:" + option.longName() + ") return 1 ;;\n"));
    }
    manual.common().forEach(option -> addValueCase("*:*:", option));
    for (CommandPage command : manual.commands()) {
      command.options().forEach(option -> addValueCase(command.name() + ":*:", option));
    }
    script.append("    *) return 1 ;;\n  esac\n}\n\n");
  }

  /// Appends the case for an option, unless it is a flag and so takes no value.
  ///
  /// @param head the `COMMAND:PROGRAM:` part of the case's pattern
  private void addValueCase(String head, OptionLine option) {
    if (option.value().isEmpty()) {
      return;
    }
    String patterns =
        option.names().stream().map(name -> head + name).collect(Collectors.joining(" | "));
    script.append("    ").append(patterns).append(")\n");
    assign("words", kinds(option.value()));
    assign("choices", WordKind.choices(option.value()));
    script.append("      ;;\n");
  }

  /// Returns the value of `words` for usage text, such as `files names` for `INPUT…`.
  private static List<String> kinds(String label) {
    Set<WordKind> kinds = WordKind.of(label);
    // Put `programs` first. The script removes that word together with the space after it, which
    // would fail if it were the last word.
    List<String> words = new ArrayList<>();
    if (kinds.remove(WordKind.PROGRAMS)) {
      words.add(WordKind.PROGRAMS.word());
    }
    kinds.forEach(kind -> words.add(kind.word()));
    return words;
  }

  private static List<String> names(List<OptionLine> options) {
    return options.stream().flatMap(option -> option.names().stream()).toList();
  }

  private void set(String variable, List<String> words) {
    script.append(variable).append("='").append(String.join(" ", words)).append("'\n");
  }

  /// Like [#set], but indented for the body of a case.
  private void assign(String variable, List<String> words) {
    script.append("      ");
    set(variable, words);
  }
}
