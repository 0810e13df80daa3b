package dev.millrace.sandbox;

import dev.millrace.base.Check;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.sandbox.files.ImageFiles;
import java.nio.file.Path;

/// A bind mount: a file or folder of this machine that a program in a container image ([ImageRoot])
/// sees at a path of its choice.
///
/// @param host the path on this machine. The Unix user that runs programs must be able to open it,
///   as with a path in [Sandbox#readOnlyFolderParent]. This process never opens it, so it may be in
///   a FUSE mount that this process serves
/// @param inside the path in the sandbox. It is absolute and normalized, and need not exist in the
///   image
/// @param folder whether `host` is a folder rather than a file
public record Bind(Path host, String inside, boolean folder, boolean writable) {
  /// @throws MillraceException INVALID_ARGUMENT for a path that the sandbox reserves
  public Bind {
    Check.that(host.isAbsolute(), "the relative path %s", host);
    Path path = ImageRoot.normalPath("mount point", inside);
    // The sandbox hides `/etc/ld.so.preload` (`PRELOAD`), so a mount may not be at, above or below
    // that path.
    if (ImageFiles.PRELOAD.startsWith(path)
        || path.startsWith(ImageFiles.PRELOAD)
        || path.startsWith("/proc")
        || path.startsWith("/dev")) {
      throw MillraceException.invalid(
          "mount point '%s': the sandbox reserves this path: choose another one"
              .formatted(Text.printable(inside)));
    }
  }

  public Path path() {
    return Path.of(inside);
  }
}
