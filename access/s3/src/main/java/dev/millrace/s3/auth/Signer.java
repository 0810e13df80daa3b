package dev.millrace.s3.auth;

import dev.millrace.client.access.Caller;
import java.util.Optional;

/// Who has sent a request, and how that is known.
public final class Signer {
  /// Where the signature is.
  public enum Kind {
    NONE("Anonymous"),
    HEADER("REST-HEADER"),
    QUERY("REST-QUERY-STRING"),
    FORM("POST");

    private final String authType;

    Kind(String authType) {
      this.authType = authType;
    }

    /// The value of the condition key `s3:authType`.
    public String authType() {
      return authType;
    }
  }

  private final Caller caller;
  private final Kind kind;
  private final Optional<ChunkSignatures> chunks;

  Signer(Caller caller, Kind kind, Optional<ChunkSignatures> chunks) {
    this.caller = caller;
    this.kind = kind;
    this.chunks = chunks;
  }

  public Caller caller() {
    return caller;
  }

  public Kind kind() {
    return kind;
  }

  Optional<ChunkSignatures> chunks() {
    return chunks;
  }
}
