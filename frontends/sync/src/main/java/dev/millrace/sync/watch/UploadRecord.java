package dev.millrace.sync.watch;

import dev.millrace.local.Drive;
import dev.millrace.local.LocalFile;
import dev.millrace.model.Listed;
import dev.millrace.model.VersionId;
import java.time.Instant;
import java.util.Optional;

/// What the watcher remembers about a file's latest upload, even after a restart.
///
/// @param remainingChecks how many more times the watcher will read the file, to verify that its
///   content hasn't changed
/// @param erased whether the watcher has learned that the upload was erased
/// @param outdatedDatabase only for a journal, and only once its database has changed without it:
///   the ETag of the database that the stored journal belongs to, which is empty if there was none
record UploadRecord(
    Stage stage,
    Original original,
    Copy copy,
    int remainingChecks,
    boolean erased,
    Optional<String> outdatedDatabase) {

  enum Stage {
    /// An upload or deletion has begun, and may or may not have succeeded. The record's copy is
    /// that of the previous upload.
    SENDING,
    STORED,
    /// The file was stored, and has since disappeared from the folder.
    GONE
  }

  /// The local file, as it was when it was last compared with the store.
  ///
  /// @param changeNanos its change time (ctime)
  record Original(long sizeBytes, Instant modified, long changeNanos, Drive drive) {
    boolean hasSizeAndTime(LocalFile file) {
      return sizeBytes == file.sizeBytes() && modified.equals(file.modified().toInstant());
    }
  }

  /// The stored version.
  ///
  /// @param version absent if release 0.7.0 uploaded it
  /// @param storedMillis by the server's clock. If `version` is absent, this is only an estimate,
  ///   from the local file's times
  /// @param checkpoint the first checkpoint that covers the upload (see [StoreEvidence]), or else
  ///   [#UNCONFIRMED] or [#ROLLED_BACK]
  record Copy(String etag, Optional<VersionId> version, long storedMillis, long checkpoint) {
    /// No checkpoint is known to cover the upload.
    static final long UNCONFIRMED = 0;

    /// The store has gone back to a time before the upload.
    static final long ROLLED_BACK = -1;

    static final Copy NONE = new Copy("", Optional.empty(), 0, UNCONFIRMED);

    Copy at(long newCheckpoint) {
      return new Copy(etag, version, storedMillis, newCheckpoint);
    }
  }

  static UploadRecord stored(Original original, Copy copy, int remainingChecks) {
    return new UploadRecord(Stage.STORED, original, copy, remainingChecks, false, Optional.empty());
  }

  /// Whether the upload finished, and the file still has the same size and modification time.
  boolean describes(LocalFile file) {
    return stage != Stage.SENDING && original.hasSizeAndTime(file);
  }

  /// Whether a stored version has the content that the watcher uploaded. In the `SENDING` stage the
  /// new upload's ETag isn't known yet, so the same size and modification time also count.
  boolean matches(Listed stored) {
    return copy.etag().equals(stored.etag())
        || (stage == Stage.SENDING
            && original.sizeBytes() == stored.sizeBytes()
            && stored.file().modified().equals(Optional.of(original.modified())));
  }

  UploadRecord with(Stage other) {
    return new UploadRecord(other, original, copy, remainingChecks, erased, outdatedDatabase);
  }

  UploadRecord with(Copy other) {
    return new UploadRecord(stage, original, other, remainingChecks, erased, outdatedDatabase);
  }

  UploadRecord withChecks(int count) {
    return new UploadRecord(stage, original, copy, count, erased, outdatedDatabase);
  }

  UploadRecord withOutdatedDatabase(Optional<String> etag) {
    return new UploadRecord(stage, original, copy, remainingChecks, erased, etag);
  }
}
