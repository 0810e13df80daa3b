package dev.millrace.worker.executable;

import dev.millrace.program.Placeholder;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Advice for a command that has failed because it ran without the namespaces of bubblewrap.
final class NamespaceHints {
  private static final Map<String, String> VARIABLES =
      Map.of(
          "/program",
          "MILLRACE_PROGRAM",
          "/with",
          "MILLRACE_WITH",
          "/input",
          Placeholder.VARIABLE,
          "/out",
          "MILLRACE_OUT",
          "/tmp",
          "TMPDIR");

  private static final Pattern FIXED_PATH =
      Pattern.compile(
          "(?<![\\w/.-])/(?:(?:program|with|input|out)\\b|tmp(?=/[^/]*Permission denied)|(?<=denied: '/)tmp(?=/[^/]*$))");

  /// The words of the C library for what Landlock and the seccomp filter refuse.
  private static final Pattern REFUSED =
      Pattern.compile("Permission denied|Operation not permitted|Function not implemented");

  private NamespaceHints() {}

  /// @param lastLine the last line of the command's standard error
  static Optional<String> of(String lastLine, boolean restricted) {
    Matcher path = FIXED_PATH.matcher(lastLine);
    if (path.find()) {
      return Optional.of(
          "%s is only available in the full sandbox: use $%s instead, or see 'millrace doctor' for how to enable the full sandbox"
              .formatted(path.group(), VARIABLES.get(path.group())));
    }
    return restricted && REFUSED.matcher(lastLine).find()
        ? Optional.of(
            "the restricted sandbox blocks sockets, and only allows access to system files, the job's files and $TMPDIR: add files with --ship or --with, or see 'millrace doctor' for how to enable the full sandbox")
        : Optional.empty();
  }
}
