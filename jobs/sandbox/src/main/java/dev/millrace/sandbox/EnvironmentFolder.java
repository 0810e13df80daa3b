package dev.millrace.sandbox;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// An unpacked software environment, such as a conda installation, which a program sees at
/// [#INSIDE], or at `host` if the sandbox has no namespaces. The sandbox doesn't inspect its
/// contents.
///
/// @param host a folder created by [Sandbox#newEnvironmentFolder]
/// @param prefixes the paths at which the environment was originally installed. With namespaces, it
///   is also visible at these paths
public record EnvironmentFolder(Path host, List<Path> prefixes, Access access) {
  /// What a program may do with the folder. Only the runs that set it up can change it.
  public enum Access {
    READ,
    WRITE,
    /// Like [#WRITE], but used only for `tar` while it unpacks the environment. It may also set the
    /// modification times of open files, even under the strict profile of the restricted sandbox
    /// level, because Python compares those times with its compiled modules.
    UNPACK
  }

  public static final String INSIDE = "/env";

  /// The maximum size of an environment.
  public static final long MAX_BYTES = 32 * ByteUnits.GIB;

  /// Matches the paths that can't be one of the `prefixes`. For each prefix, bubblewrap creates a
  /// symbolic link to the environment, at a time when bubblewrap itself still sees the host's
  /// files. The link's path must therefore not pass through any of the sandbox's mounts.
  private static final Pattern RESERVED_PATHS =
      Pattern.compile(
          "/|/tmp|/(bin|dev|env|etc|input|lib(32|64|x32)?|out|proc|program|sbin|sys|tmp/out|usr|with)(/.*)?",
          Pattern.DOTALL);

  /// @throws MillraceException INVALID_ARGUMENT for a prefix that a sandbox can't have
  public EnvironmentFolder {
    prefixes =
        prefixes.stream().filter(prefix -> !prefix.toString().equals(INSIDE)).distinct().toList();
    // Each prefix must be a normalized absolute path without control characters, must not be
    // reserved, and must not be inside another prefix. (Every prefix starts with itself, so a count
    // above 1 means that it is inside another one.)
    for (Path prefix : prefixes) {
      if (!prefix.isAbsolute()
          || !prefix.normalize().equals(prefix)
          || prefix.toString().chars().anyMatch(Character::isISOControl)
          || RESERVED_PATHS.matcher(prefix.toString()).matches()
          || prefixes.stream().filter(prefix::startsWith).count() > 1) {
        throw MillraceException.invalid(
            "it was created in '%s', a path that the sandbox reserves: create it in another folder, or pack it with conda-pack"
                .formatted(Text.printable(prefix.toString())));
      }
    }
  }

  public boolean writable() {
    return access != Access.READ;
  }

  /// Whether mounting the environment would overlap `folder`, a folder of the machine.
  public boolean overlaps(Path folder) {
    return Stream.concat(prefixes.stream(), Stream.of(Path.of(INSIDE)))
        .anyMatch(mountPoint -> mountPoint.startsWith(folder) || folder.startsWith(mountPoint));
  }
}
