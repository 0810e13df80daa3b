package dev.millrace.sandbox.files;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the files outside `/usr` that a sandbox must expose for the machine's installed programs
/// to work: their configuration, and files that their packages generate. Thread-safe.
///
/// `/etc` also contains passwords and tokens, some of them world-readable. So only an allowlist of
/// locations is exposed, and within those only world-readable files.
public final class InstalledFiles {
  /// The allowed names in `/etc`.
  private static final Pattern CONFIGURATION =
      Pattern.compile(
          "R|java(-.*)?|jvm(-.*)?|crypto-policies|fonts|(Image|Graphics)Magick.*|ghostscript|papersize"
              + "|texmf|groff|gnuplot|matplotlibrc|octave.*|openmpi|magic|mime\\.types|os-release"
              + "|protocols|services");

  private static final List<String> OTHER_ALLOWED_PATHS =
      List.of("etc/perl/XML", "var/cache/fontconfig", "var/lib/ghostscript", "var/lib/texmf");

  /// The names of files in which, according to these programs' manuals, users put tokens and
  /// passwords for proxies and mirrors. These files are hidden, and the programs work without them.
  private static final Pattern SECRET =
      Pattern.compile(
          "(?i)R(environ|profile)\\.site|.*(passw|secret|private|token|credential).*|.*\\.key");

  private static final int OTHERS_READ = 0004;
  private static final int OTHERS_ENTER = 0001;

  /// How long the list of files is cached. A newly installed program works after this time.
  private static final long CACHE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /// A file, a link, or a whole folder that is exposed to sandboxes.
  ///
  /// @param inside its absolute path in a sandbox
  /// @param options the options that make bubblewrap, the sandboxing tool, expose it
  public record ExposedPath(String inside, List<String> options) {}

  private final Path root;
  private final Clock clock;

  @GuardedBy("this")
  private @Nullable List<ExposedPath> cached;

  @GuardedBy("this")
  private long foundNanos;

  /// @param root the root of the machine's files
  InstalledFiles(Path root, Clock clock) {
    this.root = root;
    this.clock = clock;
  }

  public synchronized List<ExposedPath> exposedPaths() {
    List<ExposedPath> all = cached;
    if (all == null || clock.nanoTime() - foundNanos >= CACHE_NANOS) {
      all = find();
      cached = all;
      foundNanos = clock.nanoTime();
    }
    return all;
  }

  /// Returns additional files to expose in a sandbox that uses Landlock instead of bubblewrap.
  /// Landlock doesn't hide other files, but only denies access to them. Programs can do without
  /// these start-up files, but print warnings if the files exist and can't be read.
  List<ExposedPath> startUpFiles() {
    List<ExposedPath> all = new ArrayList<>();
    add(root.resolve("etc/ssl/openssl.cnf"), all);
    add(root.resolve("etc/pki/tls/openssl.cnf"), all);
    Stream.of(namesInEtc())
        .filter(name -> name.startsWith("python"))
        .forEach(name -> add(root.resolve("etc", name, "sitecustomize.py"), all));
    return all;
  }

  private String[] namesInEtc() {
    return Objects.requireNonNullElse(root.resolve("etc").toFile().list(), new String[0]);
  }

  private List<ExposedPath> find() {

    List<ExposedPath> all = new ArrayList<>();
    Stream.concat(
            Stream.of(namesInEtc())
                .filter(CONFIGURATION.asMatchPredicate())
                .sorted()
                .map(name -> "etc/" + name),
            OTHER_ALLOWED_PATHS.stream())
        .forEach(name -> add(root.resolve(name), all));
    return List.copyOf(all);
  }

  /// Adds to `all` the parts of `path` that may be exposed. Returns true if nothing had to be left
  /// out. A folder is added as a single entry where possible, because each entry makes sandboxes
  /// start more slowly.
  private boolean add(Path path, List<ExposedPath> all) {
    String inside = "/" + root.relativize(path);
    try {
      if (SECRET.matcher(String.valueOf(path.getFileName())).matches()) {
        return false;
      }
      // Recreate a link inside the sandbox, because a bind mount would expose the link's target.
      if (Files.isSymbolicLink(path)) {
        all.add(
            new ExposedPath(
                inside, List.of("--symlink", Files.readSymbolicLink(path).toString(), inside)));
        return true;
      }
      boolean folder = Files.isDirectory(path);
      // Expose only regular files and folders, and only if their mode lets every user read them.
      int needed = folder ? OTHERS_READ | OTHERS_ENTER : OTHERS_READ;
      if (((int) Files.getAttribute(path, "unix:mode") & needed) != needed
          || !(folder || Files.isRegularFile(path))) {
        return false;
      }
      List<ExposedPath> parts = new ArrayList<>();
      // If anything in a folder must stay hidden, expose its other entries one by one instead.
      if (folder && !addAll(path, parts)) {
        all.addAll(parts);
        return false;
      }
      // `--ro-bind-try` is a read-only bind mount that is skipped if the file is missing. The file
      // may be uninstalled before the cached list is refreshed.
      all.add(new ExposedPath(inside, List.of("--ro-bind-try", path.toString(), inside)));
      return true;
    } catch (IOException | UncheckedIOException _) {
      return false;
    }
  }

  private boolean addAll(Path folder, List<ExposedPath> parts) throws IOException {
    boolean allExposed = true;
    try (Stream<Path> entries = Files.list(folder)) {
      for (Path entry : entries.sorted().toList()) {
        allExposed &= add(entry, parts);
      }
    }
    return allExposed;
  }
}
