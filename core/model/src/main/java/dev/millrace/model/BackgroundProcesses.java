package dev.millrace.model;

import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Tells from the text of a shell command whether it leaves processes running when its shell exits.
/// Up to release 0.5, such processes were killed at once, which could cut their output short. This
/// class helps to decide whether a result from such a release can be reused. Has no side effects.
///
/// The text doesn't always settle the question:
///
/// - For `grep x | sort`, [#ruledOut] is true.
/// - For `tee >(gzip >out.gz)`, [#usesBackgroundSyntax] is true.
/// - For `./script.sh`, neither is true.
public final class BackgroundProcesses {
  /// Tools that start no other programs, or wait for those that they start.
  private static final Set<String> FOREGROUND_TOOLS =
      Set.of(
          "awk base64 bzip2 cat cksum cp cut echo grep gunzip gzip head jq md5sum nl paste printf rev sed sha1sum sha256sum sort tac tail tee tr uniq wc xz zcat zstd"
              .split(" "));

  /// Process substitution, a command that detaches another, or an `&` that is not part of `&&`,
  /// `|&` or a redirection. Quoted text counts too, because it may be passed to another shell.
  private static final Pattern SYNTAX =
      Pattern.compile("[<>]\\(|(?<![&|<>])&(?![&>])|\\b(coproc|setsid)\\b");

  /// Command substitution, and awk's ways of running a command.
  private static final Pattern NESTED =
      Pattern.compile("`|\\$\\(|\\bsystem\\b|\\bgetline\\b|\\|\\s*\"");

  /// An escaped character, or a string in single or double quotes.
  private static final Pattern QUOTED =
      Pattern.compile("\\\\.|'[^']*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"");

  private static final Pattern SEPARATOR = Pattern.compile("&&|[|;\\n]");

  private BackgroundProcesses() {}

  /// Whether the command uses the shell's syntax for background processes.
  public static boolean usesBackgroundSyntax(Program.Executable command) {
    return texts(command).anyMatch(SYNTAX.asPredicate());
  }

  /// Whether the command consists only of standard tools that run in the foreground.
  public static boolean ruledOut(Program.Executable command) {
    // Files that were sent with the job, or its own environment, could contain any program. To find
    // the tools, mask the quoted text, split the rest into simple commands, and take the first word
    // of each.
    return command.shipped().isEmpty()
        && command.settings().environmentArchive().isEmpty()
        && !usesBackgroundSyntax(command)
        && texts(command).noneMatch(NESTED.asPredicate())
        && texts(command)
            .flatMap(text -> SEPARATOR.splitAsStream(QUOTED.matcher(text).replaceAll("?")))
            .filter(part -> !part.isBlank())
            .allMatch(part -> FOREGROUND_TOOLS.contains(part.strip().split("\\s", 2)[0]));
  }

  /// Returns the shell text of the main command, and of the reduce command if there is one.
  private static Stream<String> texts(Program.Executable command) {
    return Stream.concat(Stream.of(command.command()), command.reduce().stream());
  }
}
