package dev.millrace.model.catalog;

import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;

/// The cluster's nodes, join tokens and encrypted certificate authorities, as stored in the
/// catalog. The leader reads and writes the content, and the catalog only compares revisions.
///
/// It is a single row so that a join can consume its token and add its node atomically.
///
/// @param revision increases with each change
public record StoredRegistry(long revision, Bytes content) {
  /// The registry before its first change.
  public static final StoredRegistry NONE = new StoredRegistry(0, Bytes.EMPTY);

  /// Fails with PRECONDITION_FAILED unless this is the expected revision.
  public void require(long expectedRevision) {
    if (revision != expectedRevision) {
      throw new MillraceException(
          ErrorCode.PRECONDITION_FAILED,
          "cluster registry: it has changed in the meantime: try again");
    }
  }
}
