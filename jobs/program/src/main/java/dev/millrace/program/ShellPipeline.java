package dev.millrace.program;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// A plain pipeline: simple commands joined by `|`, whose arguments don't depend on the shell's
/// state.
///
/// The grammar has words, both kinds of quotes, backslashes, `$'\t'`, line continuations, comments
/// and a leading `LC_ALL=C`. Anything else, such as an expansion, a glob, a redirection or a second
/// pipeline, is refused rather than approximated.
public record ShellPipeline(List<Command> commands) {
  private static final String C_LOCALE = "LC_ALL=C";

  /// The unquoted characters that mean something to bash.
  private static final String SPECIAL = "$`*?[]{}~;&<>()";

  private static final Set<String> RESERVED_WORDS =
      Set.of(
          "! case coproc do done elif else esac fi for function if in select then time until while"
              .split(" "));

  /// One stage of the pipeline.
  ///
  /// @param text its source, which is given to bash unchanged
  /// @param words the program and its arguments, without quotes and without a leading `LC_ALL=C`
  public record Command(String text, List<String> words) {
    public Command {
      words = List.copyOf(words);
    }

    public String name() {
      return words.getFirst();
    }

    public List<String> arguments() {
      return words.subList(1, words.size());
    }
  }

  public ShellPipeline {
    commands = List.copyOf(commands);
  }

  /// Returns empty if the text is not a plain pipeline.
  public static Optional<ShellPipeline> parse(String text) {
    return new Parser(text).pipeline();
  }

  /// Returns the source of a pipeline that consists of these commands.
  public static String text(List<Command> commands) {
    return commands.stream().map(Command::text).collect(Collectors.joining(" | "));
  }

  private static final class Parser {
    private final String text;
    private int at;

    Parser(String text) {
      this.text = text;
    }

    Optional<ShellPipeline> pipeline() {
      List<Command> commands = new ArrayList<>();
      do {
        skipSpace(/* acrossLines= */ true);
        Optional<Command> command = command();
        if (command.isEmpty()) {
          return Optional.empty();
        }
        commands.add(command.get());
      } while (take("|"));
      var _ = take(";");
      skipSpace(/* acrossLines= */ true);
      return at == text.length() ? Optional.of(new ShellPipeline(commands)) : Optional.empty();
    }

    private Optional<Command> command() {
      int start = at;
      int end = at;
      List<String> words = new ArrayList<>();
      while (at < text.length() && "|;\n".indexOf(text.charAt(at)) < 0) {
        int wordStart = at;
        StringBuilder word = new StringBuilder();
        while (at < text.length() && " \t|;\n".indexOf(text.charAt(at)) < 0) {
          if (!readPart(word)) {
            return Optional.empty();
          }
        }
        if (wordStart > start || !text.substring(wordStart, at).equals(C_LOCALE)) {
          words.add(word.toString());
        }
        end = at;
        skipSpace(/* acrossLines= */ false);
      }
      return words.isEmpty()
              || words.getFirst().contains("=")
              || RESERVED_WORDS.contains(words.getFirst())
          ? Optional.empty()
          : Optional.of(new Command(text.substring(start, end), words));
    }

    /// Reads a character or a quoted string into `word`. Returns false if it isn't plain text.
    private boolean readPart(StringBuilder word) {
      if (take("\\\n")) {
        return true;
      } else if (take("$'\\t'")) {
        word.append('\t');
        return true;
      } else if (take("\"")) {
        return readDoubleQuoted(word);
      } else if (take("'")) {
        int close = text.indexOf('\'', at);
        if (close >= 0) {
          word.append(text, at, close);
          at = close + 1;
        }
        return close >= 0;
      }
      boolean escaped = take("\\");
      if (at == text.length() || (!escaped && SPECIAL.indexOf(text.charAt(at)) >= 0)) {
        return false;
      }
      word.append(text.charAt(at++));
      return true;
    }

    private boolean readDoubleQuoted(StringBuilder word) {
      while (at < text.length()) {
        char next = text.charAt(at++);
        if (next == '"') {
          return true;
        } else if (next == '`' || (next == '$' && !text.startsWith("\"", at))) {
          return false;
        } else if (next != '\\') {
          word.append(next);
        } else if (!take("\n")) {
          boolean escapes = at < text.length() && "$`\"\\".indexOf(text.charAt(at)) >= 0;
          word.append(escapes ? text.charAt(at++) : '\\');
        }
      }
      return false;
    }

    private void skipSpace(boolean acrossLines) {
      while (true) {
        if (take("#")) {
          int lineEnd = text.indexOf('\n', at);
          at = lineEnd < 0 ? text.length() : lineEnd;
        } else if (!(take(" ") || take("\t") || take("\\\n") || (acrossLines && take("\n")))) {
          return;
        }
      }
    }

    private boolean take(String expected) {
      boolean found = text.startsWith(expected, at);
      at += found ? expected.length() : 0;
      return found;
    }
  }
}
