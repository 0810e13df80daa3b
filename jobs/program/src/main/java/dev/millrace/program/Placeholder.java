package dev.millrace.program;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Handles the `{}` placeholder in a shell command, which stands for the path of the input. It is
/// recognized wherever the shell would expand a variable, so not in single quotes or after a
/// backslash.
///
/// The placeholder is replaced by a variable reference, never by the path itself. A file name
/// therefore can't be injected into the command, even if this class misreads the command's quoting.
public final class Placeholder {
  /// The environment variable that holds the input's path.
  public static final String VARIABLE = "MILLRACE_FILE";

  /// The text `${MILLRACE_FILE+"$MILLRACE_FILE"}`, which expands to a single shell word both inside
  /// and outside double quotes.
  private static final String EXPANSION = "${" + VARIABLE + "+\"$" + VARIABLE + "\"}";

  /// The other replacement strings of GNU parallel: `{.}`, `{/}`, `{//}`, `{/.}`, `{#}`, `{%}`.
  private static final Pattern GNU_PARALLEL_PLACEHOLDER =
      Pattern.compile("(?<!\\$)\\{(\\d?(\\.|//?|/\\.)|[#%])}");

  private Placeholder() {}

  /// Returns the replacement strings in a command that GNU parallel supports but Millrace does not.
  static List<String> findUnsupported(String command) {
    return GNU_PARALLEL_PLACEHOLDER
        .matcher(command)
        .results()
        .map(MatchResult::group)
        .distinct()
        .toList();
  }

  /// Whether a command refers to its input through `{}` or the variable `MILLRACE_FILE`.
  public static boolean refersToInput(String command) {
    return replace(command).contains(VARIABLE);
  }

  public static String replace(String command) {
    StringBuilder replaced = new StringBuilder();
    Deque<Character> openDelimiters =
        new ArrayDeque<>(); // double quotes and parentheses, the innermost first
    for (int at = 0; at < command.length(); ) {
      if (command.startsWith("{}", at)) {
        replaced.append(EXPANSION);
        at += 2;
      } else {
        int end = Math.min(command.length(), skip(command, at, openDelimiters));
        replaced.append(command, at, end);
        at = end;
      }
    }
    return replaced.toString();
  }

  /// Returns the end of the character, escape, single-quoted string or comment that begins at `at`.
  /// No `{}` is replaced within it. Updates `openDelimiters` when a double quote or parenthesis
  /// opens or closes.
  private static int skip(String command, int at, Deque<Character> openDelimiters) {
    char first = command.charAt(at);
    boolean quoted = !openDelimiters.isEmpty() && openDelimiters.peek() == '"';
    // Skip these pairs whole, so that their second character starts nothing: an escaped character,
    // the brace of `${`, or the second dollar sign of `$$` (the shell's process id).
    if (first == '\\' || command.startsWith("${", at) || command.startsWith("$$", at)) {
      return at + 2;
    }
    if (command.startsWith("$(", at)) {
      openDelimiters.push('(');
      return at + 2;
    }
    // Inside double quotes, only the closing quote is special from here on. Outside them, `)`
    // closes a parenthesis, and single-quoted strings and comments are skipped whole.
    if (quoted ? first == '"' : first == ')') {
      openDelimiters.poll();
    } else if (quoted) {
      return at + 1;
    } else if (first == '"' || first == '(') {
      openDelimiters.push(first);
    } else if (command.startsWith("$'", at)) {
      return indexAfter(command, '\'', at + 2, true);
    } else if (first == '\'') {
      return indexAfter(command, '\'', at + 1, false);
    } else if (first == '#' && (at == 0 || " \t\n;&|(".indexOf(command.charAt(at - 1)) >= 0)) {
      return indexAfter(command, '\n', at, false);
    }
    return at + 1;
  }

  /// Returns the index just after the next occurrence of `last`, or an index beyond the end if
  /// there is none.
  ///
  /// @param escapes whether a backslash escapes the next character, as it does in `$'…'`
  private static int indexAfter(String command, char last, int from, boolean escapes) {
    int at = from;
    while (at < command.length() && command.charAt(at) != last) {
      at += escapes && command.charAt(at) == '\\' ? 2 : 1;
    }
    return at + 1;
  }
}
