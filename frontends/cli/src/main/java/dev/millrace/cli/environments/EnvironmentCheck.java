package dev.millrace.cli.environments;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.base.tar.TarEntry;
import dev.millrace.base.tar.TarEntry.EntryType;
import dev.millrace.base.tar.TarException;
import dev.millrace.base.tar.TarReader;
import dev.millrace.local.StopSignal;
import dev.millrace.workflow.images.Compression;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Inspects the files of an environment (a conda environment or Python venv that commands can run
/// in), and rejects one that no worker could run. Call [#checkArchive] for a packed environment.
/// For a folder, pass each file to [#add], and then call [#finish]. Not thread-safe.
final class EnvironmentCheck {
  /// Finds the platform, such as `linux-64`, in the record of a conda package.
  private static final Pattern PLATFORM = Pattern.compile("\"subdir\": *\"([a-z0-9-]+)\"");

  /// Finds the folder of the Python that a venv is based on, in its `pyvenv.cfg`.
  private static final Pattern BASE_PYTHON = Pattern.compile("(?m)^home *= *(.*?)\\s*$");

  /// Entries of a container's root file system that no conda environment or venv has.
  private static final Set<String> ROOT_FILES =
      Set.of(".dockerenv", "dev/console", "etc/passwd", "proc/");

  /// The read limit for a metadata file. It is large because a conda package record lists every
  /// file in the package.
  private static final int RECORD_BYTES = (int) (32 * ByteUnits.MIB);

  private final String source;

  /// The symbolic links seen so far that may lead outside the environment.
  private final Set<String> escapingLinks = new HashSet<>();

  private boolean hasPrograms;

  /// @param source the environment's source as the user typed it, for error messages
  EnvironmentCheck(String source) {
    this.source = source;
  }

  /// Checks a packed environment.
  static void checkArchive(String source, Path file, StopSignal stop) throws IOException {
    EnvironmentCheck check = new EnvironmentCheck(source);
    try (InputStream bytes = Files.newInputStream(file)) {
      try (InputStream content = Compression.decompress(bytes)) {
        var tar = new TarReader(content, TarReader.Dialect.GNU);
        for (TarEntry entry; (entry = tar.next()) != null; ) {
          stop.check();
          String name = entry.path() + (entry.type() == EntryType.FOLDER ? "/" : "");
          check.refuseRootFileSystem(name);
          check.requireUnpackable(name, entry);
          check.add(name, tar);
        }
      } catch (IOException | IllegalArgumentException e) {
        String why =
            e instanceof TarException bad && bad.kind() != TarException.Kind.NOT_A_HEADER
                ? bad.getMessage()
                : "it is not a complete tar archive (uncompressed, gzip, zstd or bzip2)";
        throw check.refused(
            why
                + ": specify the environment's folder, pack it with conda-pack, or save an image with 'docker save'");
      }
    }
    check.finish();
  }

  /// Rejects the output of `docker export`, which is a container's root file system. It can have a
  /// `bin` folder, and so be mistaken for an environment. Its programs would then see the worker's
  /// system files instead of the container's.
  private void refuseRootFileSystem(String name) {
    if (ROOT_FILES.contains(name)) {
      throw refused(
          "it is a root file system, such as the output of 'docker export', and not an image: convert it with 'docker import', and add the archive from 'docker save'");
    }
  }

  /// Rejects an entry that `tar` would fail to unpack on a worker, so that a broken archive never
  /// replaces a working version.
  private void requireUnpackable(String name, TarEntry entry) {
    // An entry lies outside if its path has a `..` segment, or passes through an escaping link.
    boolean outside = ("/" + name + "/").contains("/../");
    for (int end = name.indexOf('/'); end >= 0; end = name.indexOf('/', end + 1)) {
      outside |= escapingLinks.contains(name.substring(0, end));
    }
    if (outside || entry.type() == EntryType.DEVICE) {
      throw refused(
          "its entry '"
              + Text.printable(name)
              + (outside ? "' points outside the environment" : "' is a device")
              + ": specify the environment's folder, or pack it with conda-pack");
    }
    // A link may escape if its target is absolute or has a `..` segment.
    if (entry.type() == EntryType.SYMLINK && entry.target().matches("(?s)/.*|(.*/)?\\.\\.(/.*)?")) {
      escapingLinks.add(name);
    }
  }

  /// Inspects one file of the environment.
  ///
  /// @param name the path in the environment
  /// @param content read only for the few files that describe the environment
  void add(String name, InputStream content) throws IOException {
    hasPrograms |= name.startsWith("bin/");
    if (name.startsWith("conda-meta/") && name.endsWith(".json")) {
      Optional<String> platform = find(PLATFORM, content);
      if (platform.filter(it -> !it.equals("noarch") && !it.startsWith("linux-")).isPresent()) {
        throw refused(
            "it was built for %s, but workers run Linux: create an environment.yml with 'conda env export --from-history', and add that on a Linux machine"
                .formatted(platform.get()));
      }
    } else if (name.equals("pyvenv.cfg")) {
      String home = find(BASE_PYTHON, content).orElse("");
      if (!isInSystemFolder(home)) {
        throw refused(
            "it needs the Python in '%s', which is not available in the sandbox: create it on Linux with '/usr/bin/python3 -m venv', or add an environment.yml"
                .formatted(Text.printable(home)));
      }
    }
  }

  /// Whether this path is in a system folder, where a sandbox exposes the worker's own files.
  static boolean isInSystemFolder(String path) {
    return path.matches("(?s)/(usr|bin|sbin|lib|lib64)(/.*)?");
  }

  private static Optional<String> find(Pattern pattern, InputStream content) throws IOException {
    return pattern
        .matcher(new String(content.readNBytes(RECORD_BYTES), UTF_8))
        .results()
        .map(found -> found.group(1))
        .findFirst();
  }

  /// Rejects the environment if none of the files passed to [#add] was in `bin/`.
  void finish() {
    if (!hasPrograms) {
      throw refused(
          "it has no programs in a top-level bin folder: specify a conda environment or venv that was created on Linux");
    }
  }

  MillraceException refused(String whyAndRemedy) {
    return MillraceException.invalid(Text.printable(source) + ": " + whyAndRemedy);
  }
}
