package dev.millrace.s3client.protocol;

import dev.millrace.base.MillraceException;

/// An error expressed in S3's codes, which are finer-grained than [ErrorCode]. Create one with
/// [S3Error#exception].
public final class S3Exception extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final S3Error error;

  S3Exception(S3Error error, String message) {
    super(message, null, false, false);
    this.error = error;
  }

  /// Converts a Millrace exception for an S3 client. Messages that may suggest the names of other
  /// buckets or keys, or reveal other users' load, are replaced.
  public static S3Exception of(MillraceException failure) {
    S3Error error = S3Error.of(failure.code());
    return switch (error) {
      case NO_SUCH_BUCKET, NO_SUCH_KEY, SLOW_DOWN -> error.exception();
      default -> error.exception(String.valueOf(failure.getMessage()));
    };
  }

  /// Returns the error for an unsupported feature. `what` becomes the subject of the message.
  public static S3Exception notImplemented(String what) {
    return S3Error.NOT_IMPLEMENTED.exception(what + " is not implemented");
  }

  public S3Error error() {
    return error;
  }

  /// Returns the body of the error response.
  public XmlWriter document() {
    return XmlWriter.withoutNamespace("Error")
        .add("Code", error.code())
        .add("Message", String.valueOf(getMessage()));
  }
}
