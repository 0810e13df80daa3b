package dev.millrace.sandbox;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.sandbox.files.HostView;
import dev.millrace.sandbox.files.ImageFiles;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;

/// An unpacked container image, which a sandboxed program sees as its read-only root instead of the
/// machine's files. The program gets exactly the environment variables of its request, and is
/// started without the image's shell. Images need bubblewrap. See decision 252.
///
/// @param host the root of the image, inside a folder from [Sandbox#newEnvironmentFolder]. Its
///   content is untrusted, and must not change after [ImageFiles#prepare]
/// @param binds the host files and folders to mount into the image. None may be inside another,
///   where a link could redirect its mount point
/// @param workingFolder the program's working directory. It is created if the image lacks it,
///   unless it is inside a bind
/// @param supervisor a command of `HostTools` that runs the program, or an empty list. It receives
///   the program's command line as further arguments, and doesn't have the program's variables
/// @param writableFolders the folders of the image, such as its volumes, that the program may
///   change. Their paths must not contain links. The changes are kept in memory until it ends
/// @param environments read-only folders or files that are mounted last, in this order. The caller
///   must ensure that each mount point exists and is of the same kind, and that no link leads to it
public record ImageRoot(
    Path host,
    List<Bind> binds,
    String workingFolder,
    List<String> supervisor,
    List<Path> writableFolders,
    List<Bind> environments) {
  private static final int MAX_BINDS = 256;

  /// The `host` of a root without an image. No path exists below it.
  private static final Path NO_IMAGE = Path.of("/dev/null");

  /// @throws MillraceException INVALID_ARGUMENT
  public ImageRoot {
    environments = List.copyOf(environments);
    binds = List.copyOf(binds);
    supervisor = List.copyOf(supervisor);
    writableFolders = List.copyOf(writableFolders);
    var _ = normalPath("working folder", workingFolder);
    if (binds.size() > MAX_BINDS) {
      throw MillraceException.invalid(
          "mount points: %d are too many: mount at most %d, or their common folder"
              .formatted(binds.size(), MAX_BINDS));
    }
    List<Path> points = binds.stream().map(Bind::path).toList();
    // Every path starts with itself, so a count above 1 means a duplicate or a nested mount point.
    for (Path point : points) {
      if (host.equals(NO_IMAGE)
          && (HostView.isVisible(point, List.of()) || point.startsWith("/etc"))) {
        throw MillraceException.invalid(
            "mount point '%s': without an image, this is one of the worker's system folders: choose another path"
                .formatted(Text.printable(point.toString())));
      }
      if (points.stream().filter(point::startsWith).count() > 1) {
        throw MillraceException.invalid(
            "mount point '%s': it is used twice, or is inside another mount: choose another path"
                .formatted(Text.printable(point.toString())));
      }
    }
  }

  /// Creates a root without binds, in which the program starts in its scratch folder.
  public ImageRoot(Path host) {
    this(host, List.of(), ImageFiles.SCRATCH, List.of(), List.of(), List.of());
  }

  /// Returns a root without an image, which shows the system files that all sandboxed programs see.
  public static ImageRoot ofSystem() {
    return new ImageRoot(NO_IMAGE);
  }

  public boolean isSystem() {
    return host.equals(NO_IMAGE);
  }

  public ImageRoot withEnvironments(List<Bind> others) {
    return new ImageRoot(host, binds, workingFolder, supervisor, writableFolders, others);
  }

  /// Whether a bind is at, above or below a path.
  public boolean overlaps(Path path) {
    return binds.stream()
        .map(Bind::path)
        .anyMatch(point -> point.startsWith(path) || path.startsWith(point));
  }

  public ImageRoot withBinds(List<Bind> others) {
    return new ImageRoot(host, others, workingFolder, supervisor, writableFolders, environments);
  }

  public ImageRoot withWorkingFolder(String other) {
    return new ImageRoot(host, binds, other, supervisor, writableFolders, environments);
  }

  public ImageRoot withSupervisor(List<String> other) {
    return new ImageRoot(host, binds, workingFolder, other, writableFolders, environments);
  }

  public ImageRoot withWritableFolders(List<Path> others) {
    return new ImageRoot(host, binds, workingFolder, supervisor, others, environments);
  }

  /// Whether the program works in its scratch folder and has `/out`, like a program without an
  /// image.
  public boolean usesDefaultLayout() {
    return binds.isEmpty() && workingFolder.equals(ImageFiles.SCRATCH);
  }

  public boolean replacesScratch() {
    return binds.stream().anyMatch(bind -> bind.inside().equals(ImageFiles.SCRATCH));
  }

  static Path normalPath(String what, String text) {
    try {
      Path path = Path.of(text);
      if (path.isAbsolute() && path.normalize().toString().equals(text)) {
        return path;
      }
    } catch (InvalidPathException _) {
      // Refused below.
    }
    throw MillraceException.invalid(
        "%s '%s': it is not a normalized absolute path: give a path such as /data/run1"
            .formatted(what, Text.printable(text)));
  }
}
