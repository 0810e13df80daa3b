package dev.millrace.rights.guard;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.access.Right;
import dev.millrace.model.BucketName;
import dev.millrace.model.Missing;
import java.util.Locale;
import java.util.function.Supplier;

/// The failures that a user is told. None names anything that the user has not named.
final class Refusals {
  /// The remedy for a missing bucket. That for administrators may suggest the bucket of another
  /// user.
  private static final String LIST_YOURS = "run 'millrace ls' to list your buckets";

  private Refusals() {}

  /// Returns the failure for a bucket that is missing, and for one on which the user has no right.
  static MillraceException noSuchBucket(BucketName bucket) {
    return Missing.bucket(bucket, LIST_YOURS);
  }

  static MillraceException lacking(Right right, BucketName bucket, String key) {
    return new MillraceException(
        ErrorCode.ACCESS_DENIED,
        "%s/%s: you don't have '%s' permission there: ask an administrator for access"
            .formatted(bucket, Text.printable(key), right.name().toLowerCase(Locale.ROOT)));
  }

  static MillraceException forAdministrators(String what) {
    return new MillraceException(
        ErrorCode.ACCESS_DENIED, what + ": only administrators can do this: ask an administrator");
  }

  /// Makes a call to the backend, whose failures are written for administrators.
  static <T> T censored(Supplier<T> call) {
    try {
      return call.get();
    } catch (MillraceException e) {
      if (e.code() == ErrorCode.BUSY) { // Its message counts the work of others.
        throw new MillraceException(
            e.code(), "node: it is too busy for this request: try again later");
      }
      if (e.code() == ErrorCode.NO_SUCH_BUCKET && e.problem().isPresent()) {
        throw MillraceException.of(e.code(), e.problem().get(), LIST_YOURS);
      }
      String message = String.valueOf(e.getMessage());
      String shown = censored(message);
      throw shown.equals(message) ? e : new MillraceException(e.code(), shown);
    }
  }

  /// Returns what a user may see of a failure that exists only as text, such as that of a job.
  static String censored(String message) {
    return Missing.withBucketRemedy(message, LIST_YOURS);
  }
}
