package dev.millrace.sandbox.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import dev.millrace.sandbox.os.Folders;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The files of an unpacked container image, as the worker sees them from outside the sandbox.
///
/// The kernel would resolve the image's symbolic links against this machine's root. This class
/// therefore resolves them itself, one name at a time, and passes only paths without links to the
/// kernel. The caller must ensure that no program can change the image in the meantime.
///
/// @param root the image's root folder, which must not be a link
public record ImageFiles(Path root) {
  /// Lists libraries that the dynamic linker loads into every program, including the [HostTools].
  /// The sandbox hides this file.
  public static final Path PRELOAD = Path.of("/etc/ld.so.preload");

  public static final String SCRATCH = "/tmp";
  public static final Path ROOT_PATH = Path.of("/");

  private static final Path PASSWD = Path.of("/etc/passwd");
  private static final int HOME_FIELD = 5;

  /// The kernel's limit on the symbolic links followed in one path.
  private static final int MAX_LINKS = 40;

  private static final int MAX_TEXT_BYTES = 1024 * 1024;

  /// Whether a path in the image leads to a file that can be executed.
  public boolean hasProgram(String pathInImage) {
    try {
      return file(Path.of(pathInImage)).filter(Files::isExecutable).isPresent();
    } catch (InvalidPathException _) {
      return false;
    }
  }

  /// The libraries that the image lists in `/etc/ld.so.preload`.
  public List<String> preloadedLibraries() throws IOException {
    String listed = text(PRELOAD).replaceAll("#.*", "").replace('\0', ' ').strip();
    return listed.isEmpty() ? List.of() : List.of(listed.split("[\\s:]+", -1));
  }

  /// Adds what container runtimes provide and programs rely on: an account for the sandbox's user,
  /// the names of the loopback address, and a writable `/var/tmp`. Idempotent.
  public void prepare() throws IOException {
    String users = withEntry(text(PASSWD), ExposedFiles.PASSWD);
    String groups = withEntry(text(Path.of("/etc/group")), ExposedFiles.GROUP);
    Path etc = writableFolder(ROOT_PATH.resolve("etc"));
    write(etc.resolve("passwd"), users);
    write(etc.resolve("group"), groups);
    write(etc.resolve("hosts"), ExposedFiles.HOSTS);
    // The sandbox mounts a folder of Python settings (`PythonSite`) in /etc. Create its mount point
    // now, because /etc will be read-only. Otherwise, every sandbox would have to rebuild /etc
    // entry by entry in order to add the mount point.
    Files.createDirectory(
        deleteAndReturn(etc.resolve(Path.of(PythonSite.SANDBOX_PATH).getFileName())));
    Path temporary = deleteAndReturn(writableFolder(ROOT_PATH.resolve("var")).resolve("tmp"));
    Files.createSymbolicLink(temporary, Path.of(SCRATCH));
  }

  /// An entry of the image's `/etc/passwd`.
  public record Account(String name, String home) {}

  /// Looks up a user by name or numeric id.
  public Optional<Account> account(String user) throws IOException {
    // A line is `name:password:id:group:comment:home:shell`.
    return text(PASSWD)
        .lines()
        .map(line -> line.split(":", -1))
        .filter(fields ->
            fields.length > HOME_FIELD && (fields[0].equals(user) || fields[2].equals(user)))
        .map(fields -> new Account(fields[0], fields[HOME_FIELD]))
        .findFirst();
  }

  /// Gives the sandbox's user the name and home of `account`, for programs such as Java that ignore
  /// `HOME`. Idempotent.
  public void assignSandboxUser(Account account) throws IOException {
    String entry =
        "%s:x:%d:%2$d::%s:/bin/sh\n".formatted(account.name(), RunAs.SANDBOX_ID, account.home());
    String users = text(PASSWD);
    if (!users.startsWith(entry)) {
      write(writableFolder(ROOT_PATH.resolve("etc")).resolve("passwd"), entry + users);
    }
  }

  /// Whether a folder of the image has an entry whose name isn't one of `ignored`.
  public boolean hasEntriesBesides(Path pathInImage, Set<String> ignored) throws IOException {
    Optional<Path> folder = resolveFolder(pathInImage);
    if (folder.isEmpty()) {
      return false;
    }
    try (Stream<Path> entries = Files.list(onHost(folder.get()))) {
      return entries.anyMatch(entry -> !ignored.contains(String.valueOf(entry.getFileName())));
    }
  }

  /// Follows links as they would be followed inside the sandbox.
  ///
  /// @return the path in the image, without links; empty if the path doesn't exist
  public Optional<Path> resolve(Path pathInImage) {
    // `at` is the part that is already resolved, and `names` are the components still to visit. A
    // link is replaced by the components of its target: if `/bin` points to `usr/bin`, the names
    // [bin, sh] become [usr, bin, sh].
    Deque<Path> names = new ArrayDeque<>();
    pathInImage.forEach(names::add);
    Path at = ROOT_PATH;
    int links = 0;
    while (!names.isEmpty()) {
      try {
        Path next = at.resolve(names.pop()).normalize();
        if (!Files.exists(onHost(next), NOFOLLOW_LINKS)) {
          return Optional.empty();
        }
        if (!Files.isSymbolicLink(onHost(next))) {
          at = next;
          continue;
        }
        if (++links > MAX_LINKS) {
          return Optional.empty();
        }
        // Converting to a string and back drops trailing slashes, which would make the kernel
        // follow the next link.
        Path target = Path.of(Files.readSymbolicLink(onHost(next)).toString());
        List<Path> inserted = new ArrayList<>();
        target.forEach(inserted::add);
        inserted.reversed().forEach(names::push);
        at = target.isAbsolute() ? ROOT_PATH : at;
      } catch (IOException | InvalidPathException _) {
        return Optional.empty();
      }
    }
    return Optional.of(at);
  }

  /// Like [#resolve], but only for a folder.
  public Optional<Path> resolveFolder(Path pathInImage) {
    return resolve(pathInImage).filter(real -> Files.isDirectory(onHost(real), NOFOLLOW_LINKS));
  }

  /// Returns the path on this machine that corresponds to a path in the image.
  ///
  /// @param pathInImage a normalized path in the image. Only its last name may be a link
  public Path onHost(Path pathInImage) {
    return root.resolve(ROOT_PATH.relativize(pathInImage));
  }

  private Optional<Path> file(Path pathInImage) {
    return resolve(pathInImage)
        .map(this::onHost)
        .filter(file -> Files.isRegularFile(file, NOFOLLOW_LINKS));
  }

  /// Reads a text file in the image. Returns an empty string if there is no such file.
  private String text(Path pathInImage) throws IOException {
    Optional<Path> file = file(pathInImage);
    if (file.isEmpty()) {
      return "";
    }
    try (InputStream in = Files.newInputStream(file.get(), NOFOLLOW_LINKS)) {
      return new String(in.readNBytes(MAX_TEXT_BYTES), ISO_8859_1);
    }
  }

  /// Appends `entry` to the text of `/etc/passwd` or `/etc/group`, unless a line there already has
  /// the sandbox's user or group id. The id is the third field, as in `name:x:ID:…`.
  private static String withEntry(String table, String entry) {
    if (table.lines().anyMatch(line -> line.matches("[^:]*:[^:]*:" + RunAs.SANDBOX_ID + ":.*"))) {
      return table;
    }
    return table + (table.isEmpty() || table.endsWith("\n") ? "" : "\n") + entry;
  }

  /// Makes a folder of the image writable for its owner, and returns its path on the host. If the
  /// path doesn't lead to a folder, whatever is there is replaced by a new folder.
  ///
  /// @param pathInImage a path directly below the root
  private Path writableFolder(Path pathInImage) throws IOException {
    Optional<Path> found = resolveFolder(pathInImage).map(this::onHost);
    Path folder =
        found.isPresent()
            ? found.get()
            : Files.createDirectory(deleteAndReturn(onHost(pathInImage)));
    return Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private static void write(Path file, String text) throws IOException {
    Files.writeString(deleteAndReturn(file), text, ISO_8859_1, StandardOpenOption.CREATE_NEW);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
  }

  /// Deletes whatever is at `path`, without following links, so that it can be created anew.
  private static Path deleteAndReturn(Path path) throws IOException {
    Folders.remove(path);
    Files.deleteIfExists(path);
    return path;
  }
}
