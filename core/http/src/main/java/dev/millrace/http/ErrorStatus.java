package dev.millrace.http;

import dev.millrace.base.ErrorCode;

/// Maps error codes to HTTP statuses. The table is in `docs/reference/errors.md`.
///
/// In addition, the server itself responds with 404 for an unknown route, 405 for a method that the
/// route doesn't support, 408 for a body that arrives too slowly, 411 for an object with neither a
/// length nor a transfer coding, 421 for an unknown `Host`, and 431 for headers that exceed the
/// limit. Each of these bodies contains an error code.
public final class ErrorStatus {
  private ErrorStatus() {}

  public static int of(ErrorCode code) {
    return switch (code) {
      case INVALID_ARGUMENT, INVALID_BUCKET_NAME, INVALID_KEY, DIGEST_MISMATCH, INCOMPLETE_BODY ->
          400;
      case UNAUTHENTICATED, SECOND_FACTOR_NEEDED, SECOND_FACTOR_MISSING -> 401;
      case ACCESS_DENIED, OBJECT_LOCKED -> 403;
      case NO_SUCH_BUCKET,
          NO_SUCH_KEY,
          NO_SUCH_VERSION,
          NO_SUCH_JOB,
          NO_SUCH_PROGRAM,
          NO_SUCH_FILE,
          NO_SUCH_RECORD ->
          404;
      case BUCKET_EXISTS,
          BUCKET_NOT_EMPTY,
          INPUT_CHANGED,
          CHUNK_DIFFERS,
          CHUNK_GONE,
          CANCELLED,
          HOME_IN_USE,
          RECORD_EXISTS ->
          409;
      case PRECONDITION_FAILED -> 412;
      case TOO_LARGE, QUOTA_EXCEEDED -> 413;
      case INVALID_RANGE -> 416;
      case BAD_INPUT, ANSWER_NEEDED, JOB_FAILED, PROGRAM_FAILED, PLUGIN_FAILED, LIMIT_HIT -> 422;
      case LINK_ENDED -> 410;
      case TOO_MANY_REQUESTS -> 429;
      case HOME_VERSION,
          KEY_MISSING,
          KEY_WRONG,
          CONFIGURATION,
          SANDBOX_INCOMPLETE,
          CORRUPT_DATA,
          CORRUPT_CATALOG,
          CORRUPT_LOG,
          IO_ERROR,
          BUG ->
          500;
      case UNSUPPORTED -> 501;
      case UNAVAILABLE, NOT_LEADER, NO_SUCH_SESSION, INTERRUPTED, STALE_EPOCH, BUSY -> 503;
      case TIMEOUT -> 504;
      case DISK_FULL, VOLUME_FULL, READ_ONLY, TOO_FEW_COPIES -> 507;
    };
  }
}
