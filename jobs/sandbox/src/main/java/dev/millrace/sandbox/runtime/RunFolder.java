package dev.millrace.sandbox.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.SandboxLevel;
import dev.millrace.base.Text;
import dev.millrace.sandbox.ReadOnlyFile;
import dev.millrace.sandbox.SandboxRequest;
import dev.millrace.sandbox.files.ExposedFiles;
import dev.millrace.sandbox.os.CleanupSteps;
import dev.millrace.sandbox.os.Folders;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// The folder for one run of a program on a machine without namespaces: `program/` has the files
/// shipped with the job, and `tmp/` is the scratch space.
///
/// The folder's name depends on the sandbox level:
///
/// - At `restricted`, it is random. Landlock (the kernel feature that confines the program) doesn't
///   hide whether a path exists, so other programs must not be able to guess it.
/// - At `none`, it is short. Programs can then create Unix sockets in their scratch space, and the
///   length of a socket's path is limited.
final class RunFolder {
  /// If the [ExposedFiles] are in the folder `X`, all run folders are in `X-runs`.
  static final String PARENT_SUFFIX = "-runs";

  /// The path of a socket has at most 107 bytes, and Python's `multiprocessing` adds 32 to
  /// `TMPDIR`.
  private static final int MAX_SCRATCH_PATH_BYTES = 75;

  /// Where the scratch space is if its usual path is too long. `tmp` is then a link to it.
  private static final Path SHORT_PARENT = Path.of("/var/tmp");

  private static final String SHORT_PREFIX = "millrace-run-";
  private static final String SCRATCH = "tmp";
  private static final int NAME_BYTES = 16;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final ExposedFiles exposedFiles;
  private final Path path;
  private final Path scratch;
  private final List<Path> readable = new ArrayList<>();

  /// Creates the folder, and links the request's files into it.
  ///
  /// @param exposedFiles makes files accessible to the user that sandboxed programs run as
  /// @param cleanup collects the action that removes the folder, which must run only after all the
  ///   program's processes have ended
  /// @param name distinguishes the run from the others of this sandbox
  RunFolder(
      ExposedFiles exposedFiles,
      SandboxRequest request,
      SandboxLevel level,
      String name,
      CleanupSteps cleanup)
      throws IOException {
    this.exposedFiles = exposedFiles;
    this.path =
        exposedFiles
            .ensureSiblingFolder(PARENT_SUFFIX)
            .resolve(level == SandboxLevel.NONE ? name : randomName());
    cleanup.add(() -> remove(path));
    exposedFiles.createFolders(path.resolve("program"));
    readable.add(path);
    this.scratch = createScratch(path.resolve(SCRATCH), level);
    exposedFiles.giveToSandboxUser(scratch);
    exposedFiles.giveToSandboxUser(Files.createDirectory(scratch().resolve("out")));
    for (ReadOnlyFile file : request.files()) {
      Path source = exposedFiles.expose(file.host(), file.folder());
      cleanup.add(() -> exposedFiles.release(source));
      readable.add(source);
      // A file that a sandbox would show as `/program/x` goes to `program/x` in this folder.
      link(source, path.resolve(file.inside().substring(1)));
    }
    request.folders().forEach(folder -> readable.add(folder.host()));
  }

  /// Creates the scratch folder, and returns its real path. At the level `none`, if `defaultPath`
  /// is too long for sockets, the folder goes into `/var/tmp` if possible, and is linked from
  /// `defaultPath`.
  private static Path createScratch(Path defaultPath, SandboxLevel level) throws IOException {
    if (level != SandboxLevel.NONE
        || defaultPath.toString().getBytes(UTF_8).length <= MAX_SCRATCH_PATH_BYTES
        || !Files.isWritable(SHORT_PARENT)) {
      return Files.createDirectory(defaultPath);
    }
    Path elsewhere = SHORT_PARENT.resolve(SHORT_PREFIX + randomName());
    Files.createSymbolicLink(defaultPath, elsewhere);
    return Files.createDirectory(
        elsewhere,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
  }

  /// Removes the folders of all runs, including those that a killed node left.
  static void removeAll(ExposedFiles exposedFiles) {
    Path parent = Path.of(exposedFiles.folder() + PARENT_SUFFIX);
    for (String name : Objects.requireNonNullElse(parent.toFile().list(), new String[0])) {
      remove(parent.resolve(name));
    }
    Folders.remove(parent);
  }

  /// Removes a run's folder, and its scratch folder if that is in `/var/tmp`.
  private static void remove(Path run) {
    Path link = run.resolve(SCRATCH);
    try {
      if (Files.isSymbolicLink(link)) {
        String name = String.valueOf(Files.readSymbolicLink(link).getFileName());
        if (name.startsWith(SHORT_PREFIX)) {
          Folders.remove(SHORT_PARENT.resolve(name));
        }
      }
    } catch (IOException _) {
      // The link has just been removed.
    }
    Folders.remove(run);
  }

  static String randomName() {
    byte[] name = new byte[NAME_BYTES];
    RANDOM.nextBytes(name);
    return Text.hex(name);
  }

  Path path() {
    return path;
  }

  Path scratch() {
    return scratch;
  }

  /// The files and folders that the program must be allowed to read.
  List<Path> readable() {
    return readable;
  }

  /// Adds a file that the program can read.
  Path write(String name, byte[] content) throws IOException {
    Path file = Files.write(path.resolve(name), content);
    // `open` sets the permissions, like `chmod`.
    exposedFiles.open(file, "r--r-----");
    return file;
  }

  /// Makes the file or folder `source` appear at `target`. Hard links are preferred to symbolic
  /// links, for two reasons: Python would look for a script's modules beside the original file, and
  /// `find` doesn't follow symbolic links.
  private void link(Path source, Path target) throws IOException {
    exposedFiles.createFolders(Objects.requireNonNull(target.getParent()));
    try (Stream<Path> files = Files.walk(source)) {
      for (Path file : files.toList()) {
        Path link = target.resolve(source.relativize(file));
        if (Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
          exposedFiles.createFolders(link);
          continue;
        }
        try {
          Files.createLink(link, file);
        } catch (FileSystemException _) {
          Files.createSymbolicLink(link, file); // It has another owner or file system.
        }
      }
    }
  }
}
