package dev.millrace.worker.executable;

import dev.millrace.base.Text;
import dev.millrace.program.Placeholder;
import dev.millrace.sandbox.EnvironmentFolder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Suggests advice for a command that may have failed because this machine's sandbox has no
/// namespaces (bubblewrap is unavailable). It recognizes such failures from the command's standard
/// error.
final class NamespaceHints {
  /// For each fixed path of the full sandbox, the environment variable to use in its place.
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

  /// Matches a path that exists only in a sandbox with namespaces, such as `/program`. `/tmp`
  /// counts only in a "Permission denied" message.
  private static final Pattern FIXED_PATH =
      Pattern.compile(
          "(?<![\\w/.-])/(?:(?:program|with|input|out)\\b|tmp(?=/[^/]*Permission denied)|(?<=denied: '/)tmp(?=/[^/]*$))");

  /// The C library's error messages for operations that Landlock and the seccomp filter block.
  private static final Pattern REFUSED =
      Pattern.compile("Permission denied|Operation not permitted|Function not implemented");

  /// Matches the messages with which programs report that they couldn't open a socket, if they
  /// don't quote the C library. The server process of Python's `multiprocessing.Manager` dies, and
  /// its parent only sees a closed pipe.
  private static final Pattern NO_SOCKET =
      Pattern.compile(
          "(?i)\\bsocket\\b[^\\n]*(?:failed|not permitted)|(?:cannot|can't|could not|couldn't|failed to|unable to) (?:\\w+ ){0,3}socket|name resolution|could not resolve|couldn't connect|failed to connect|UnknownHostException|SocketException|multiprocessing/managers\\.py(?s:.*)EOFError$");

  /// `EXDEV`, which Landlock 1 returns for every rename or hard link into another folder.
  private static final Pattern CROSS_DEVICE =
      Pattern.compile("(?i)cross-device link|AtomicMoveNotSupportedException");

  /// How shells and the dynamic linker report a missing interpreter or library.
  private static final Pattern NOT_LOADED =
      Pattern.compile("bad interpreter|required file not found|cannot open shared object file");

  private static final String FULL_SANDBOX =
      "see 'millrace doctor' for how to enable the full sandbox";

  private NamespaceHints() {}

  /// Returns advice for a command that may have failed because, without namespaces, its software
  /// environment isn't at the path where it was created.
  ///
  /// @param errorTail the end of the command's standard error
  /// @param prefixes the paths at which the environment was created
  static Optional<String> ofEnvironment(String errorTail, List<Path> prefixes) {
    // Look for an error about one of the paths. A shell writes `/env/bin/x: not found`, and Python
    // writes `No such file or directory: '/env/x'`. If there is no such error, a missing
    // interpreter or library gets more general advice.
    return Stream.concat(prefixes.stream().map(Path::toString), Stream.of(EnvironmentFolder.INSIDE))
        .filter(path ->
            Pattern.compile(
                    "(?<![\\w/.-])"
                        + Pattern.quote(path)
                        + "(?![\\w.-])[^\\n]*(?:No such file|not found|Permission denied)|(?:No such file|Permission denied)[^\\n]*'"
                        + Pattern.quote(path)
                        + "[/']")
                .matcher(errorTail)
                .find())
        .findFirst()
        .map(path ->
            "without bubblewrap, the environment is not at %s: use $CONDA_PREFIX or $VIRTUAL_ENV in your scripts; if a package needs that path, "
                .formatted(Text.printable(path)))
        .or(() ->
            NOT_LOADED.matcher(errorTail).find()
                ? Optional.of(
                    "add what is missing to the environment; if it only works in its original folder, ")
                : Optional.empty())
        .map(advice -> advice + EnvironmentSetup.INSTALL_INSTEAD);
  }

  /// Returns advice if the error suggests a missing fixed path, or an operation that the sandbox
  /// blocked.
  ///
  /// @param lastLine the last line of the command's standard error
  /// @param errorTail its last few lines
  /// @param restricted whether the sandbox level is `restricted`
  static Optional<String> of(String lastLine, String errorTail, boolean restricted) {
    Matcher path = FIXED_PATH.matcher(lastLine);
    if (path.find()) {
      return Optional.of(
          "%s is only available in the full sandbox: use $%s instead, or see 'millrace doctor' for how to enable the full sandbox"
              .formatted(path.group(), VARIABLES.get(path.group())));
    }
    if (!restricted) {
      return Optional.empty();
    }
    if (NO_SOCKET.matcher(errorTail).find()) {
      return Optional.of(
          "the restricted sandbox blocks sockets, even local ones such as those of multiprocessing.Manager: store the input in Millrace, let processes communicate through pipes or files, or "
              + FULL_SANDBOX);
    }
    if (CROSS_DEVICE.matcher(errorTail).find()) {
      return Optional.of(
          "the restricted sandbox can't link or rename files into $TMPDIR from elsewhere, or into any other folder before Linux 5.19: copy the file, as mv and shutil.move do, or "
              + FULL_SANDBOX);
    }
    return REFUSED.matcher(lastLine).find()
        ? Optional.of(
            "the restricted sandbox blocks sockets, and only allows access to system files, the job's files and $TMPDIR: add files with --ship or --with, or see 'millrace doctor' for how to enable the full sandbox")
        : Optional.empty();
  }
}
