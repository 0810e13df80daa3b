package dev.millrace.model.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Bytes;
import dev.millrace.model.ObjectVersion;

/// Defines the key-value records ([StoredRecord]) through which the catalog reports changed keys.
/// While a bucket has a record of kind [#WATCHED], every command that adds a version or delete
/// marker to it also writes a record of kind [#CHANGED]. The consumer deletes that record only if
/// it still has the revision that the consumer read, so a further change in the meantime isn't
/// lost.
public final class ChangeFeed {
  /// The kind of the record that marks a bucket as watched. Its key is the name of a bucket.
  public static final String WATCHED = "watched-bucket";

  /// The kind of the record that marks a key as changed. Its key is `BUCKET/KEY`, and its value is
  /// `{}`.
  public static final String CHANGED = "changed-key";

  private static final Bytes VALUE = Bytes.copyOf("{}".getBytes(UTF_8));

  private ChangeFeed() {}

  /// The record for a new version in a watched bucket.
  public static RecordChange of(ObjectVersion added) {
    return RecordChange.put(CHANGED, added.bucket() + "/" + added.key(), VALUE);
  }
}
