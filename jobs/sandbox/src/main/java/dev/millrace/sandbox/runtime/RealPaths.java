package dev.millrace.sandbox.runtime;

import dev.millrace.sandbox.EnvironmentFolder;
import dev.millrace.sandbox.ReadOnlyFolder;
import dev.millrace.sandbox.SandboxRequest;
import dev.millrace.sandbox.os.CleanupSteps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Rewrites the fixed paths that a sandbox normally provides, such as `/program` and `/out`, to
/// real paths on the machine. This is needed for a program that runs without Linux namespaces,
/// where nothing can be mounted at those paths. The request's `software`, a stored environment such
/// as Python and its packages, has the fixed path `/env`, which is rewritten too.
///
/// Inside a longer text, such as a shell command, only paths to the job's own files are replaced:
/// shipped files, entries of read-only folders, and the standard subfolders of `/env`. If
/// `count.py` is shipped with the job, then `python3 /program/count.py` changes, but `awk
/// '/program/'` and `cat /usr/program/count.py` don't. The contents of scripts never change.
public final class RealPaths {
  /// The characters that need no quoting in a shell or in `PATH`.
  private static final Pattern PLAIN = Pattern.compile("[\\w/.@+-]+");

  /// A lookbehind for the start of a path. A path starts a word, or follows a short option as in
  /// `-I/program/lib`. It doesn't follow an expansion, as in `"$dir"/program/lib`.
  ///
  /// The first group requires either that the previous character can't be part of a path, or that a
  /// short option precedes. The two lookbehinds after that group rule out the end of a quoted
  /// expansion: one covers `"$dir"`, and the other `"${dir}"` and `"$(pwd)"`.
  private static final String PATH_START =
      "(?:(?<![\\p{L}\\p{N}_/.~})*-])|(?<=\\s-[A-Za-z]))(?<!\\$\\w{1,64}\")(?<![})]\")";

  /// A lookahead for the end of a file name, so that `/program/a.py` isn't found in
  /// `/program/a.pyc`.
  private static final String PATH_END = "(?![\\p{L}\\p{N}_.-])";

  /// Matches the two uses of the folder `/program` itself that can't be mistaken for a search
  /// pattern, as in `awk '/program/'`. They are `cd /program`, and an unquoted glob such as
  /// `/program/*.R`.
  private static final String PROGRAM_FOLDER =
      "(?<=\\bcd )/program(?=/?(?:[\\s;&|)]|$))|(?<=\\s)/program(?=/[\\w.-]*\\*)";

  private static final String ENVIRONMENT_FOLDERS =
      EnvironmentFolder.INSIDE + "/(?:bin|etc|include|lib|libexec|share)";

  /// The variable that holds the name of the job's input file. It isn't a path in the sandbox, so
  /// it is never rewritten.
  private static final String INPUT_LABEL = "MILLRACE_INPUT";

  private final SandboxRequest request;

  /// The folder that stands in for the sandbox's `/`: `/program/a.py` becomes
  /// `<root>/program/a.py`.
  private final Path root;

  /// The program's writable folder. It stands in for `/tmp`, and its subfolder `out` for `/out`.
  private final Path scratch;

  /// Matches the paths that are replaced even in the middle of a text.
  private final Pattern ownFile;

  /// @param folder the run's real folder. It must contain the subfolder `program`, and a link to
  ///   each [ReadOnlyFolder] is created in it
  RealPaths(SandboxRequest request, Path folder, Path scratch, CleanupSteps cleanup)
      throws IOException {
    this.request = request;
    this.root = withPlainName(folder, cleanup);
    // If the scratch folder is below `folder`, reach it through `root` too, which may be an alias.
    this.scratch =
        scratch.equals(folder) || !scratch.startsWith(folder)
            ? scratch
            : root.resolve(folder.relativize(scratch));
    this.ownFile = compileProgramFilePattern(request);
    // `inside()` is the path that the program expects, and `host()` is the real one.
    for (ReadOnlyFolder view : request.folders()) {
      Files.createSymbolicLink(Path.of(folder + view.inside()), view.host());
    }
    if (request.software().isPresent()) {
      Files.createSymbolicLink(
          Path.of(folder + EnvironmentFolder.INSIDE), request.software().get().host());
    }
  }

  /// Returns a path to `folder` that needs no shell quoting. Paths are inserted into commands
  /// without quotes, so a data directory such as `My Data` needs a symbolic link as an alias.
  private static Path withPlainName(Path folder, CleanupSteps cleanup) throws IOException {
    if (PLAIN.matcher(folder.toString()).matches()) {
      return folder;
    }
    Path alias =
        Files.createSymbolicLink(Path.of("/tmp/millrace-" + RunFolder.randomName()), folder);
    cleanup.deleteLater(alias);
    return alias;
  }

  /// Builds the pattern for `ownFile`, which matches:
  ///
  /// - the files shipped with the request, and if there are any, `PROGRAM_FOLDER`;
  /// - the top-level entries of each read-only folder that the command or a variable mentions;
  /// - the standard subfolders of `/env`, if the request has `software`.
  ///
  /// If there are none of these, the pattern is `(?!)`, which never matches.
  private static Pattern compileProgramFilePattern(SandboxRequest request) {
    StringJoiner paths =
        new StringJoiner("|", PATH_START + "(?:", ")" + PATH_END).setEmptyValue("(?!)");
    request.files().forEach(file -> paths.add(Pattern.quote(file.inside())));
    if (!request.files().isEmpty()) {
      paths.add(PROGRAM_FOLDER);
    }
    for (ReadOnlyFolder view : request.folders()) {
      if (Stream.concat(request.command().stream(), request.environment().values().stream())
          .anyMatch(text -> text.contains(view.inside() + "/"))) {
        for (String name : Objects.requireNonNullElse(view.host().toFile().list(), new String[0])) {
          paths.add(Pattern.quote(view.inside() + "/" + name));
        }
      }
    }
    if (request.software().isPresent()) {
      paths.add(ENVIRONMENT_FOLDERS);
    }
    return Pattern.compile(paths.toString());
  }

  /// Whether the command, or an environment variable that the user set, mentions `/program` or a
  /// read-only folder such as `/input`. Such a request may behave differently without namespaces.
  public static boolean mentionsFixedFolder(SandboxRequest request) {
    // `/program` counts only if the request ships at least one file.
    List<Pattern> folders =
        Stream.concat(
                request.files().stream().limit(1).map(_ -> "/program"),
                request.folders().stream().map(ReadOnlyFolder::inside))
            .map(folder -> Pattern.compile(PATH_START + folder + PATH_END))
            .toList();
    Stream<String> variables =
        request.environment().entrySet().stream()
            .filter(variable ->
                !variable.getKey().equals("PATH") && !variable.getKey().startsWith("MILLRACE_"))
            .map(Map.Entry::getValue);
    return Stream.concat(request.command().stream(), variables)
        .anyMatch(text -> folders.stream().anyMatch(folder -> folder.matcher(text).find()));
  }

  Path scratch() {
    return scratch;
  }

  List<String> command() {
    return request.command().stream().map(this::rewriteWord).toList();
  }

  Map<String, String> environment() {
    Map<String, String> environment = new HashMap<>(SandboxRequest.standardEnvironment());
    environment.replaceAll(
        (_, value) -> value.equals("/tmp") ? scratch.toString() : rewriteWord(value));
    request
        .environment()
        .forEach((name, value) -> environment.put(name, rewriteVariable(name, value)));
    return environment;
  }

  /// Rewrites the value of an environment variable. A search path, such as `PATH` or `PYTHONPATH`,
  /// is rewritten entry by entry. A `MILLRACE_` variable that points into a read-only folder gets
  /// the real path. Any other value is treated as free text.
  private String rewriteVariable(String name, String value) {
    if (name.equals(INPUT_LABEL)) {
      return value;
    }
    if (name.endsWith("PATH")) {
      return Stream.of(value.split(":", -1))
          .map(this::rewriteWord)
          .collect(Collectors.joining(":"));
    }
    for (ReadOnlyFolder view : request.folders()) {
      if (name.startsWith("MILLRACE_") && isWithin(value, view.inside())) {
        return view.host() + value.substring(view.inside().length());
      }
    }
    return rewriteText(value);
  }

  /// Rewrites a text that may be a path as a whole, such as one argument or one entry of `PATH`. In
  /// addition to what [#rewriteText] replaces, any leading `/env`, `/out` or `/program` is mapped
  /// to its real folder, whether or not the rest of the path names a known file.
  private String rewriteWord(String word) {
    if (request.software().isPresent() && isWithin(word, EnvironmentFolder.INSIDE)) {
      return request.software().get().host()
          + rewriteText(word.substring(EnvironmentFolder.INSIDE.length()));
    }
    String replaced = rewriteText(word);
    if (isWithin(word, "/out")) {
      return scratch + replaced;
    }
    // If the word starts with a match of `ownFile`, then `replaced` already begins with `root`.
    return isWithin(word, "/program") && !ownFile.matcher(word).lookingAt()
        ? root + replaced
        : replaced;
  }

  /// Puts `root` in front of every match of `ownFile` in a text.
  private String rewriteText(String text) {
    return ownFile.matcher(text).replaceAll(root + "$0");
  }

  private static boolean isWithin(String path, String folder) {
    return (path + "/").startsWith(folder + "/");
  }
}
