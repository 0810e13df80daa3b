package dev.millrace.base.tar;

import dev.millrace.base.Text;
import java.io.IOException;

/// A tar archive is malformed, or uses a feature that the reader refuses.
public final class TarException extends IOException {
  private static final long serialVersionUID = 1;

  public enum Kind {
    /// A block isn't a tar header, because its checksum is wrong.
    NOT_A_HEADER,
    /// A header is malformed or too large.
    BAD_HEADER,
    /// The header is well-formed, but its entry is refused.
    BAD_ENTRY
  }

  private final Kind kind;
  private final String entryName;
  private final String reason;

  TarException(Kind kind, String entryName, String reason) {
    super(
        kind == Kind.BAD_ENTRY
            ? "the entry '" + Text.printable(TarEntry.decode(entryName)) + "' " + reason
            : reason);
    this.kind = kind;
    this.entryName = entryName;
    this.reason = reason;
  }

  public Kind kind() {
    return kind;
  }

  /// The name in the offending header, in the form of [TarEntry#name].
  public String entryName() {
    return entryName;
  }

  /// The message without the entry's name. For a `BAD_ENTRY` it begins with a verb, as in "has an
  /// unknown type".
  public String reason() {
    return reason;
  }
}
