package dev.millrace.model;

import dev.millrace.base.MillraceException;
import java.time.Instant;
import java.util.Optional;

/// The attributes of a stored file, apart from its bytes. `put` reads them and `get` restores them.
///
/// These are typed fields of the listing row rather than metadata, so that `sync` can compare a
/// thousand files with one query.
///
/// @param kind the meaning of the bytes
/// @param modified when the file was last written, to the nanosecond
/// @param mode its permission bits, 0 to 0777: never set-user-id, set-group-id or sticky
/// @param sparse whether it had holes, which are zeros that take no space on the disk
public record FileAttributes(
    Kind kind, Optional<Instant> modified, Optional<Integer> mode, boolean sparse) {
  /// The attributes of a file for which none are known, because it came from a stream or a job, or
  /// was stored by an older release.
  public static final FileAttributes NONE =
      new FileAttributes(Kind.FILE, Optional.empty(), Optional.empty(), false);

  /// All bits that a mode can have.
  public static final int MODE_BITS = 0777;

  private static final int OWNER_WRITES = 0200;
  private static final int OCTAL = 8;

  /// Says whether a version's bytes are a file's contents or the target of a symbolic link.
  public enum Kind {
    FILE,
    /// The bytes are the path to which a symbolic link leads.
    LINK
  }

  public FileAttributes {
    if (mode.isPresent() && (mode.get() & ~MODE_BITS) != 0) {
      throw MillraceException.invalid(
          "mode %s: more than permission bits: use 0 to 0777"
              .formatted(Integer.toOctalString(mode.get())));
    }
  }

  public boolean link() {
    return kind == Kind.LINK;
  }

  /// Whether the stored mode does not let the owner write to the file.
  public boolean readOnly() {
    return mode.isPresent() && (mode.get() & OWNER_WRITES) == 0;
  }

  public FileAttributes withSparse(boolean value) {
    return value == sparse ? this : new FileAttributes(kind, modified, mode, value);
  }

  /// The mode as people write it, `0644`.
  public Optional<String> modeText() {
    return mode.map(bits -> String.format("%04o", bits));
  }

  /// Reads what [#modeText] writes. Fails with INVALID_ARGUMENT.
  public static int mode(String text) {
    try {
      return Integer.parseUnsignedInt(text, OCTAL);
    } catch (NumberFormatException e) {
      throw MillraceException.invalid(
          "mode '" + text + "': not an octal number: use a value such as 0644", e);
    }
  }
}
