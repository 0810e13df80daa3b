package dev.millrace.http;

import dev.millrace.base.ErrorCode;

/// Maps the code of a failure to an HTTP status.
///
/// | status | codes |
/// |---|---|
/// | 400 Bad Request | `INVALID_ARGUMENT`, `INVALID_BUCKET_NAME`, `INVALID_KEY`, `DIGEST_MISMATCH`, `INCOMPLETE_BODY` |
/// | 401 Unauthorized | `UNAUTHENTICATED` |
/// | 403 Forbidden | `ACCESS_DENIED`, `OBJECT_LOCKED` |
/// | 404 Not Found | `NO_SUCH_BUCKET`, `NO_SUCH_KEY`, `NO_SUCH_VERSION`, `NO_SUCH_JOB`, `NO_SUCH_PROGRAM`, `NO_SUCH_FILE`, `NO_SUCH_RECORD` |
/// | 408 Request Timeout | only for a body that came too slowly; `TIMEOUT` otherwise is 504 |
/// | 409 Conflict | `BUCKET_EXISTS`, `BUCKET_NOT_EMPTY`, `INPUT_CHANGED`, `CHUNK_DIFFERS`, `CHUNK_GONE`, `CANCELLED`, `HOME_IN_USE`, `RECORD_EXISTS` |
/// | 410 Gone | `LINK_ENDED` |
/// | 412 Precondition Failed | `PRECONDITION_FAILED` |
/// | 413 Content Too Large | `TOO_LARGE` |
/// | 416 Range Not Satisfiable | `INVALID_RANGE` |
/// | 422 Unprocessable Content | `BAD_INPUT`, `JOB_FAILED`, `PROGRAM_FAILED`, `PLUGIN_FAILED`, `LIMIT_HIT` |
/// | 429 Too Many Requests | `TOO_MANY_REQUESTS` |
/// | 500 Internal Server Error | `HOME_VERSION`, `KEY_MISSING`, `KEY_WRONG`, `CONFIGURATION`, `SANDBOX_INCOMPLETE`, `CORRUPT_DATA`, `CORRUPT_CATALOG`, `CORRUPT_LOG`, `IO_ERROR`, `BUG` |
/// | 501 Not Implemented | `UNSUPPORTED` |
/// | 503 Service Unavailable | `UNAVAILABLE`, `NOT_LEADER`, `NO_SUCH_SESSION`, `INTERRUPTED`, `STALE_EPOCH`, `BUSY` |
/// | 504 Gateway Timeout | `TIMEOUT` |
/// | 507 Insufficient Storage | `DISK_FULL`, `VOLUME_FULL`, `READ_ONLY`, `TOO_FEW_COPIES` |
///
/// In addition, the server itself answers 404 for an unknown route, 405 for a method that the route
/// does not have, 411 for an object without length or transfer coding, 421 for an unknown `Host`,
/// and 431 for header fields above the limit. The body of each contains a code from this table.
public final class ErrorStatus {
  private ErrorStatus() {}

  public static int of(ErrorCode code) {
    return switch (code) {
      case INVALID_ARGUMENT, INVALID_BUCKET_NAME, INVALID_KEY, DIGEST_MISMATCH, INCOMPLETE_BODY ->
          400;
      case UNAUTHENTICATED -> 401;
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
      case TOO_LARGE -> 413;
      case INVALID_RANGE -> 416;
      case BAD_INPUT, JOB_FAILED, PROGRAM_FAILED, PLUGIN_FAILED, LIMIT_HIT -> 422;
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
