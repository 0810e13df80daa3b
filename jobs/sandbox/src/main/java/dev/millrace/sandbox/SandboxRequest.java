package dev.millrace.sandbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Check;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// A request to run one program in the sandbox.
///
/// The command and the variables may use sandbox paths such as `/program/run.sh`. On a machine
/// without Linux namespaces, those paths don't exist, so `RealPaths` replaces them with real ones.
///
/// @param command the program and its arguments. The program is a path inside the sandbox, or a
///   name that is found in `/usr/local/bin` or `/usr/bin`. Other users of this machine can see the
///   arguments
/// @param environment environment variables in addition to [#standardEnvironment]; no one else can
///   read them
/// @param files files that the program can read but not change
/// @param trust how strictly the program is confined
/// @param folders folders that the program can read but not change
/// @param software an unpacked software environment, such as Python and its packages. It requires a
///   sandbox
/// @param image a container image that replaces the machine's files. The program is then looked up
///   in the `PATH` of `environment`, and gets no standard variables. If the image has *binds* (host
///   paths that are mounted into it), `files` and `folders` must be empty
public record SandboxRequest(
    List<String> command,
    Map<String, String> environment,
    List<ReadOnlyFile> files,
    SandboxLimits limits,
    Trust trust,
    List<ReadOnlyFolder> folders,
    Optional<EnvironmentFolder> software,
    Optional<ImageRoot> image) {
  /// The largest size in bytes that Linux allows for one word of a command, or for one variable
  /// with its name (`MAX_ARG_STRLEN`, including a zero byte).
  public static final int MAX_WORD_BYTES = 128 * 1024 - 1;

  private static final int MAX_FILES = 256;

  /// The maximum number of characters in the command and the variables together. This is well below
  /// the kernel's limit.
  private static final int MAX_TOTAL_CHARACTERS = 512 * 1024;

  private static final String TOO_LONG =
      "more than the " + MAX_WORD_BYTES + " bytes that the system allows";

  private static final Pattern VARIABLE = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,254}");

  /// How far a program is trusted. `STRICT` and `RELAXED` differ only at the sandbox level
  /// `restricted`, which has no namespaces.
  public enum Trust {
    /// The program or its input may be hostile.
    STRICT,
    /// An administrator's own command. It may also read `/proc`, use `/dev/shm`, send signals, and
    /// change the modes and times of files.
    RELAXED,
    /// The program runs without a sandbox, as the user of this process.
    UNSANDBOXED
  }

  public SandboxRequest {
    command = List.copyOf(command);
    environment = Map.copyOf(environment);
    files = List.copyOf(files);
    folders = List.copyOf(folders);
    if (command.isEmpty() || command.getFirst().isEmpty()) {
      throw refused("command", "it names no program", "give a program");
    }
    // Each message describes the combination that isn't allowed.
    Check.that(
        software.isEmpty() || trust != Trust.UNSANDBOXED, "an environment without a sandbox");
    Check.that(
        image.isEmpty() || (software.isEmpty() && trust != Trust.UNSANDBOXED),
        "an image with another environment, or without a sandbox");
    Check.that(
        image.stream().allMatch(root -> root.binds().isEmpty())
            || (files.isEmpty() && folders.isEmpty()),
        "binds together with other files or folders");
    long characters = 0;
    for (String word : command) {
      characters += checkedLength("command", word);
    }
    for (Map.Entry<String, String> variable : environment.entrySet()) {
      String name = variable.getKey();
      if (!isVariableName(name)) {
        throw refused(
            "variable '" + Text.printable(name) + "'",
            "not a valid name of a variable",
            "use letters, digits and _");
      }
      characters += name.length() + checkedLength("variable '" + name + "'", variable.getValue());
      // The kernel's limit applies to the whole of `NAME=VALUE`.
      if (name.length() + 1 + variable.getValue().getBytes(UTF_8).length > MAX_WORD_BYTES) {
        throw refused("variable '" + name + "'", TOO_LONG, "shorten it");
      }
    }
    checkFiles(files);
    if (characters > MAX_TOTAL_CHARACTERS) {
      throw refused(
          "command",
          "with its environment it has " + characters + " characters",
          "give at most " + MAX_TOTAL_CHARACTERS + ", and the rest by standard input");
    }
  }

  /// Creates a request that is either strict or unsandboxed.
  public SandboxRequest(
      List<String> command,
      Map<String, String> environment,
      List<ReadOnlyFile> files,
      SandboxLimits limits,
      boolean unsandboxed,
      List<ReadOnlyFolder> folders,
      Optional<EnvironmentFolder> software) {
    this(
        command,
        environment,
        files,
        limits,
        unsandboxed ? Trust.UNSANDBOXED : Trust.STRICT,
        folders,
        software,
        /* image= */ Optional.empty());
  }

  public boolean unsandboxed() {
    return trust == Trust.UNSANDBOXED;
  }

  /// Returns this request with [Trust#RELAXED], unless it is unsandboxed.
  public SandboxRequest relaxed() {
    return unsandboxed()
        ? this
        : new SandboxRequest(
            command, environment, files, limits, Trust.RELAXED, folders, software, image);
  }

  public SandboxRequest withFolders(List<ReadOnlyFolder> others) {
    return new SandboxRequest(command, environment, files, limits, trust, others, software, image);
  }

  SandboxRequest withCommand(List<String> other) {
    return new SandboxRequest(other, environment, files, limits, trust, folders, software, image);
  }

  /// Returns this request with another command, and with only the standard variables.
  public SandboxRequest withCommandAndDefaultVariables(List<String> otherCommand) {
    return new SandboxRequest(
        otherCommand, Map.of(), files, limits, trust, folders, software, image);
  }

  /// Returns this request with `software` set. The environment variables are unchanged.
  public SandboxRequest withEnvironment(EnvironmentFolder other) {
    return new SandboxRequest(
        command, environment, files, limits, trust, folders, Optional.of(other), image);
  }

  /// Returns this request with `image` set. The environment variables are unchanged.
  public SandboxRequest withEnvironment(ImageRoot other) {
    return new SandboxRequest(
        command, environment, files, limits, trust, folders, software, Optional.of(other));
  }

  /// Whether a program can be given a variable with this name.
  public static boolean isVariableName(String name) {
    return VARIABLE.matcher(name).matches();
  }

  /// The variables in every program's environment, unless the request overrides them. Only the
  /// character locale is set, because with `LANG` each process would open a dozen more files for no
  /// benefit.
  public static Map<String, String> standardEnvironment() {
    return Map.of(
        "PATH", "/usr/local/bin:/usr/bin:/bin",
        "HOME", "/tmp",
        "TMPDIR", "/tmp",
        "LC_CTYPE", "C.UTF-8",
        "MILLRACE_PROGRAM", "/program",
        "MILLRACE_OUT", "/out");
  }

  /// Checks that `text` can be passed to a program, and returns its length in characters.
  private static int checkedLength(String what, String text) {
    if (text.indexOf('\0') >= 0) {
      throw refused(what, "it contains a NUL character", "remove it");
    }
    if (text.getBytes(UTF_8).length > MAX_WORD_BYTES) {
      throw refused(what, TOO_LONG, "give the rest by standard input");
    }
    return text.length();
  }

  private static void checkFiles(List<ReadOnlyFile> files) {
    if (files.size() > MAX_FILES) {
      throw refused("program files", files.size() + " are too many", "give at most " + MAX_FILES);
    }
    Set<String> seen = new HashSet<>();
    for (ReadOnlyFile file : files) {
      if (!seen.add(file.inside())) {
        throw refused("program file '" + file.inside() + "'", "it is there twice", "name it once");
      }
    }
  }

  private static MillraceException refused(String what, String why, String remedy) {
    return MillraceException.invalid(what + ": " + why + ": " + remedy);
  }
}
