package dev.millrace.rights.accounts;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.access.Caller;
import dev.millrace.client.access.Right;
import dev.millrace.model.BucketName;
import java.util.Locale;

/// Says whether a caller has a right on a key, or on all keys with a prefix.
@FunctionalInterface
public interface RightCheck {
  boolean may(Caller caller, Right right, BucketName bucket, String key);

  /// This method is told of each refusal by [#require].
  default void refused(Caller caller, Right right, BucketName bucket, String key) {}

  /// Fails with ACCESS_DENIED without the right, whether or not the bucket and the key exist.
  default void require(Caller caller, Right right, BucketName bucket, String key) {
    if (!may(caller, right, bucket, key)) {
      refused(caller, right, bucket, key);
      throw new MillraceException(
          ErrorCode.ACCESS_DENIED,
          "%s: you don't have permission to %s there: ask an administrator"
              .formatted(
                  Text.printable(bucket + "/" + key), right.name().toLowerCase(Locale.ROOT)));
    }
  }

  /// Requires [Right#DELETE] for a call that destroys versions or lets them expire. An
  /// administrator can withhold that.
  default void requireDestroy(Caller caller, BucketName bucket, String key) {
    require(caller, Right.DELETE, bucket, key);
  }
}
