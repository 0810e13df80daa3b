package dev.millrace.client.s3;

import dev.millrace.base.Bytes;
import dev.millrace.client.access.Caller;
import dev.millrace.model.BucketName;
import java.util.List;

/// Bucket event notifications, for the S3 endpoint. This interface doesn't check permissions.
/// Thread-safe.
public interface BucketEvents {
  /// One entry of a bucket's notification configuration. It is stored as JSON.
  ///
  /// @param element the kind of entry in the client's S3 XML: `Queue`, `Topic` or `CloudFunction`
  /// @param arn identifies the event target, which is a webhook that an administrator has added
  record Notification(String id, String element, String arn, EventFilter filter) {}

  /// An event about one key, as one line of JSON.
  record Message(String key, Bytes json) {}

  /// A subscription to the events that occur after it is opened. Not thread-safe.
  interface Watch extends AutoCloseable {
    /// The next events. When there are none, it waits for a fraction of a second.
    ///
    /// @throws dev.millrace.base.MillraceException LIMIT_HIT when events were dropped unread
    List<Message> poll();

    @Override
    void close();
  }

  List<Notification> notifications(BucketName bucket);

  /// Replaces the notifications of a bucket. Fails with INVALID_ARGUMENT when an ARN names no
  /// target.
  void configure(Caller caller, BucketName bucket, List<Notification> notifications);

  /// Opens a watch. Fails with BUSY when too many are open.
  Watch watch(Caller caller, BucketName bucket, EventFilter filter);
}
