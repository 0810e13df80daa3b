package dev.millrace.model;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.MillraceException;
import dev.millrace.base.ShellWords;
import dev.millrace.base.Text;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// One step of a workflow: a command that runs in a container image, as with `docker run`, or else
/// with the worker's system programs. Its *binds* mount stored files and folders at paths that the
/// step specifies. The command runs once. Whatever its exit status, the files that it changed are
/// then published in one commit. See decision 254.
///
/// @param name a display name, or empty
/// @param run identifies the workflow run that the step belongs to, or empty
/// @param entrypoint replaces the image's entry point, and discards the image's default arguments
/// @param arguments follow the entry point. If there are none, the image's defaults are used
/// @param variables added to the image's environment variables
/// @param workingDirectory an absolute path, or empty for the image's working directory
/// @param stdin the stored file to read as standard input. The server pins it to one version when
///   it accepts the step's job
/// @param binds sorted by path, so a nested bind comes after the bind that contains it
/// @param temporaryDirectories empty, writable folders whose contents are discarded
/// @param leaseSeconds how long the step may keep running while no client is waiting for it, or 0
///   to let it run without a client
/// @param environments sorted by path
public record Step(
    String name,
    String run,
    Optional<List<String>> entrypoint,
    List<String> arguments,
    Map<String, String> variables,
    String workingDirectory,
    Optional<ObjectRef> stdin,
    List<Bind> binds,
    List<String> temporaryDirectories,
    int leaseSeconds,
    List<Environment> environments) {
  /// A placeholder for the memory limit of a step that doesn't ask for a particular amount. The
  /// server replaces it with the share of a worker's memory that corresponds to the step's cores.
  public static final long ANY_MEMORY = 1L << 50;

  /// The variable with which `millrace workflow` asks the worker to record the paths that the
  /// command doesn't find. Its value lists further top-level folders to watch, separated by colons.
  public static final String WATCH_VARIABLE = "MILLRACE_WATCHED_FOLDERS";

  /// The limits of a step that doesn't specify any.
  public static final TaskLimits DEFAULT_LIMITS = limits(/* milliCores= */ 1000, ANY_MEMORY);

  private static final int MAX_BINDS = 10_000;
  private static final int MAX_ENVIRONMENTS = 64;
  private static final int MAX_NAME_CHARS = 256;
  private static final int MAX_PATH_CHARS = 4095;
  private static final int MAX_THREADS = 4096;
  private static final int MAX_DAYS = 7;

  /// The length at which the command line is cut off in the job's description.
  private static final int SHOWN_CHARS = 500;

  /// A stored file or folder that appears at a path.
  ///
  /// @param path the absolute path inside the container
  /// @param key a file, or a folder if it is empty or ends with `/`. A folder needn't exist
  /// @param writable whether the step may change it
  public record Bind(String path, BucketName bucket, String key, boolean writable) {
    public Bind {
      path = normalizeAbsolutePath("bind", path);
      if (path.equals("/")) {
        throw invalid("bind '/'", "it would hide the image: choose another path");
      }
      if (!key.isEmpty()) {
        // The constructor throws if the key is invalid.
        var _ = new ObjectKey(key);
      }
      // The only system bucket that a step may bind is `.inputs`, which holds uploaded local files,
      // and only for reading.
      if (bucket.system() && (writable || !bucket.equals(BucketName.INPUTS))) {
        throw invalid(
            "bind '" + Text.printable(path) + "'",
            "the bucket " + bucket + " is reserved for Millrace: choose one of your own buckets");
      }
    }

    public boolean isFolder() {
      return key.isEmpty() || key.endsWith("/");
    }

    /// Whether a key is the bound file, or is inside the bound folder.
    public boolean covers(BucketName otherBucket, String otherKey) {
      return bucket.equals(otherBucket)
          && (isFolder() ? otherKey.startsWith(key) : otherKey.equals(key));
    }
  }

  /// A stored conda environment, venv or other folder of software that appears read-only at a path.
  /// It is not activated, and adds nothing to `PATH`.
  ///
  /// @param path the absolute path inside the container, usually where the environment was created
  /// @param archive the server pins it to one version when it accepts the step's job
  public record Environment(String path, ObjectRef archive) {
    public Environment {
      path = normalizeAbsolutePath("environment", path);
      if (path.equals("/") || path.equals("/tmp")) {
        throw invalid(
            "environment '" + path + "'", "the step needs this folder: choose another path");
      }
    }
  }

  /// @throws MillraceException INVALID_ARGUMENT
  public Step {
    if (name.length() > MAX_NAME_CHARS || name.chars().anyMatch(Character::isISOControl)) {
      throw invalid("name", "it is too long or has control characters: use up to 256 characters");
    }
    if (!run.matches("[A-Za-z0-9._-]{0,64}")) {
      throw invalid("run", "not an identifier: use up to 64 letters, digits, '.', '_' and '-'");
    }
    entrypoint = entrypoint.map(List::copyOf);
    arguments = List.copyOf(arguments);
    if (words(entrypoint, arguments).anyMatch(Step::hasNul)) {
      throw invalid("arguments", "one of them has a NUL character: remove it");
    }
    variables = Collections.unmodifiableMap(new TreeMap<>(variables));
    variables.forEach(Step::checkVariable);
    workingDirectory =
        workingDirectory.isEmpty()
            ? ""
            : normalizeAbsolutePath("working directory", workingDirectory);
    binds = binds.stream().distinct().sorted(Comparator.comparing(Bind::path)).toList();
    temporaryDirectories =
        temporaryDirectories.stream()
            .map(path -> normalizeAbsolutePath("temporary directory", path))
            .distinct()
            .toList();
    checkMounts(binds, temporaryDirectories);
    environments =
        environments.stream().distinct().sorted(Comparator.comparing(Environment::path)).toList();
    checkEnvironments(environments, binds, temporaryDirectories);
    if (leaseSeconds < 0) {
      throw invalid("leaseSeconds", "it is negative: use 0 for no lease");
    }
  }

  /// A step that runs these arguments, without binds.
  public static Step of(List<String> arguments) {
    return new Step(
        /* name= */ "",
        /* run= */ "",
        /* entrypoint= */ Optional.empty(),
        arguments,
        /* variables= */ Map.of(),
        /* workingDirectory= */ "",
        /* stdin= */ Optional.empty(),
        /* binds= */ List.of(),
        /* temporaryDirectories= */ List.of(),
        /* leaseSeconds= */ 0,
        /* environments= */ List.of());
  }

  /// Returns the limits of a step with these cores and this memory. The other limits are generous
  /// enough for real tools: seven days, 4,096 threads, and 1 TiB each of scratch space and output.
  ///
  /// @param memoryBytes may be [#ANY_MEMORY]
  public static TaskLimits limits(int milliCores, long memoryBytes) {
    long tebibyte = 1024 * ByteUnits.GIB;
    return new TaskLimits(
        memoryBytes, MAX_THREADS, milliCores, tebibyte, tebibyte, TimeUnit.DAYS.toMillis(MAX_DAYS));
  }

  /// Returns the program for a job that runs this step. The step itself travels in the program's
  /// settings. The program's `command` text is only for display, so it may be shortened.
  ///
  /// @param image the stored file of a container image. Without one, the step sees the worker's
  ///   system programs
  public Program.Executable program(Optional<ObjectRef> image) {
    String line = ShellWords.line(words(entrypoint, arguments).toList());
    if (line.codePointCount(0, line.length()) > SHOWN_CHARS) {
      line = line.substring(0, line.offsetByCodePoints(0, SHOWN_CHARS)) + "...";
    }
    return new Program.Executable(
        line.isBlank() ? "(the image's command)" : line,
        new Program.Cut(Program.Cut.Unit.WHOLE, /* headerLines= */ 0, /* recordEnd= */ ""),
        /* reduce= */ Optional.empty(),
        /* files= */ true,
        /* shipped= */ List.of(),
        ProgramSettings.NONE.withEnvironmentArchive(image).withStep(Optional.of(this)));
  }

  /// Whether the step may read the file with this key: it is bound, or is the standard input.
  public boolean mayRead(BucketName bucket, String key) {
    return binds.stream().anyMatch(bind -> bind.covers(bucket, key))
        || stdin
            .filter(in -> in.bucket().equals(bucket) && in.key().value().equals(key))
            .isPresent();
  }

  /// The binds that the step may change. They are all in one bucket.
  public List<Bind> writableBinds() {
    return binds.stream().filter(Bind::writable).toList();
  }

  /// All text of the step, for limiting its size.
  public Stream<String> texts() {
    return Stream.of(
            words(entrypoint, arguments),
            variables.entrySet().stream().map(Map.Entry::toString),
            binds.stream().map(bind -> bind.path() + bind.key()),
            temporaryDirectories.stream(),
            environments.stream().map(Environment::path))
        .flatMap(texts -> texts);
  }

  public Step withName(String other) {
    return copyWith(draft -> draft.name = other);
  }

  public Step withRun(String other) {
    return copyWith(draft -> draft.run = other);
  }

  public Step withEntrypoint(List<String> other) {
    return copyWith(draft -> draft.entrypoint = Optional.of(other));
  }

  public Step withVariables(Map<String, String> other) {
    return copyWith(draft -> draft.variables = other);
  }

  public Step withWorkingDirectory(String other) {
    return copyWith(draft -> draft.workingDirectory = other);
  }

  public Step withStdin(ObjectRef other) {
    return copyWith(draft -> draft.stdin = Optional.of(other));
  }

  public Step withBinds(List<Bind> other) {
    return copyWith(draft -> draft.binds = other);
  }

  public Step withTemporaryDirectories(List<String> other) {
    return copyWith(draft -> draft.temporaryDirectories = other);
  }

  public Step withLeaseSeconds(int other) {
    return copyWith(draft -> draft.leaseSeconds = other);
  }

  public Step withEnvironments(List<Environment> other) {
    return copyWith(draft -> draft.environments = other);
  }

  /// Returns a copy in which `change` has been applied to the archive of each environment.
  public Step withArchives(UnaryOperator<ObjectRef> change) {
    return withEnvironments(
        environments.stream()
            .map(one -> new Environment(one.path(), change.apply(one.archive())))
            .toList());
  }

  private Step copyWith(Consumer<Draft> change) {
    Draft draft = new Draft();
    change.accept(draft);
    return new Step(
        draft.name,
        draft.run,
        draft.entrypoint,
        arguments,
        draft.variables,
        draft.workingDirectory,
        draft.stdin,
        draft.binds,
        draft.temporaryDirectories,
        draft.leaseSeconds,
        draft.environments);
  }

  /// A copy whose fields can be changed.
  private final class Draft {
    String name = name();
    String run = run();
    Optional<List<String>> entrypoint = entrypoint();
    Map<String, String> variables = variables();
    String workingDirectory = workingDirectory();
    Optional<ObjectRef> stdin = stdin();
    List<Bind> binds = binds();
    List<String> temporaryDirectories = temporaryDirectories();
    int leaseSeconds = leaseSeconds();
    List<Environment> environments = environments();
  }

  private static Stream<String> words(Optional<List<String>> entrypoint, List<String> arguments) {
    return Stream.concat(entrypoint.orElse(List.of()).stream(), arguments.stream());
  }

  private static void checkVariable(String name, String value) {
    if (name.isEmpty() || name.contains("=") || hasNul(name + value)) {
      throw invalid(
          "variable '" + Text.printable(name) + "'",
          "its name is empty or contains '=', or it has a NUL character: correct it");
    }
  }

  private static void checkMounts(List<Bind> binds, List<String> temporaryDirectories) {
    if (binds.size() + temporaryDirectories.size() > MAX_BINDS) {
      throw invalid(
          "binds", "there are more than " + MAX_BINDS + ": bind folders instead of single files");
    }
    Set<String> paths = new HashSet<>(temporaryDirectories);
    for (Bind bind : binds) {
      if (!paths.add(bind.path())) {
        throw invalid(
            "path '" + Text.printable(bind.path()) + "'",
            "two different things are mounted there: remove one");
      }
    }
    if (binds.stream().filter(Bind::writable).map(Bind::bucket).distinct().count() > 1) {
      throw invalid(
          "binds", "the writable ones are in different buckets: keep them in a single bucket");
    }
  }

  private static void checkEnvironments(
      List<Environment> environments, List<Bind> binds, List<String> temporaryDirectories) {
    if (environments.size() > MAX_ENVIRONMENTS) {
      throw invalid("environments", "there are more than " + MAX_ENVIRONMENTS + ": split the step");
    }
    Set<String> paths = new HashSet<>();
    for (Environment environment : environments) {
      String path = environment.path();
      if (!paths.add(path)
          || Stream.concat(binds.stream().map(Bind::path), temporaryDirectories.stream())
              .anyMatch(other -> (other + "/").startsWith(path + "/"))) {
        throw invalid(
            "environment '" + Text.printable(path) + "'",
            "something else is mounted at or below that path: remove one of them");
      }
    }
  }

  /// Checks an absolute path, and removes repeated and trailing slashes.
  private static String normalizeAbsolutePath(String what, String path) {
    List<String> names = Stream.of(path.split("/")).filter(name -> !name.isEmpty()).toList();
    if (!path.startsWith("/")
        || path.length() > MAX_PATH_CHARS
        || hasNul(path)
        || names.contains(".")
        || names.contains("..")) {
      throw invalid(
          what + " '" + Text.printable(path) + "'",
          "not a valid path: use an absolute path without '.' or '..'");
    }
    return "/" + String.join("/", names);
  }

  private static boolean hasNul(String text) {
    return text.indexOf('\0') >= 0;
  }

  private static MillraceException invalid(String what, String why) {
    return MillraceException.invalid("step: " + what + ": " + why);
  }
}
