package dev.millrace.sync.watch;

import dev.millrace.model.Listed;
import java.util.Optional;

/// What to do with a local file that is due. The decision is a pure function of how the current
/// stored version compares, and of what became of an earlier upload of the same content:
///
/// | stored version | earlier upload | decision |
/// |---|---|---|
/// | same content | any | `NOTHING`, or `UPDATE_ATTRIBUTES` |
/// | data lost | any | `UPLOAD` |
/// | different or absent | none, or lost in a recovery | `UPLOAD` |
/// | different or absent | erased, removed or replaced | `WITHHOLD` |
/// | different or absent | unknown | `ASK` |
enum UploadDecision {
  NOTHING,
  /// Create a version that has the local file's attributes, and shares the stored bytes.
  UPDATE_ATTRIBUTES,
  UPLOAD,
  WITHHOLD,
  /// An upload might undo an erasure or overwrite a correction, so the user must decide. Until
  /// then, the file counts as not stored.
  ASK;

  /// How the current stored version compares with the local file. Times are ignored.
  enum Match {
    SAME,
    OTHER_ATTRIBUTES,
    DATA_LOST,
    DIFFERENT,
    ABSENT
  }

  /// What became of the earlier upload of a file's content.
  enum Fate {
    NEVER_UPLOADED,
    ERASED,
    /// Someone deleted, moved or replaced it.
    REMOVED,
    /// The store went back to a time before it.
    LOST,
    UNKNOWN
  }

  /// Whether a file was created anew with the content that it had before. A change of time alone
  /// doesn't count.
  enum Renewal {
    NONE,
    /// It was gone, and has returned with another time.
    RECREATED,
    /// It is a marker with another time, and other files of its run were stored after it.
    NEW_RUN
  }

  /// What the store can tell about an upload.
  ///
  /// @param erased whether the store lists the upload as erased
  /// @param perhapsErased whether its name was erased, perhaps before the upload, or the server has
  ///   refused to say
  /// @param traced whether a checkpoint, an earlier version or a move proves that the store's
  ///   history includes the upload
  /// @param checkpoints whether the server keeps checkpoints and answers questions about erasures
  record Evidence(boolean erased, boolean perhapsErased, boolean traced, boolean checkpoints) {}

  static UploadDecision of(Match match, Fate fate, Renewal renewal) {
    return switch (match) {
      case SAME -> renewal == Renewal.NEW_RUN ? UPDATE_ATTRIBUTES : NOTHING;
      case OTHER_ATTRIBUTES -> UPDATE_ATTRIBUTES;
      case DATA_LOST -> UPLOAD;
      case DIFFERENT, ABSENT ->
          switch (fate) {
            case NEVER_UPLOADED, LOST -> UPLOAD;
            case ERASED -> match == Match.ABSENT && renewal == Renewal.NEW_RUN ? UPLOAD : WITHHOLD;
            case REMOVED -> match == Match.ABSENT && renewal != Renewal.NONE ? UPLOAD : WITHHOLD;
            case UNKNOWN -> match == Match.ABSENT && renewal != Renewal.NONE ? UPLOAD : ASK;
          };
    };
  }

  /// Decides what became of an upload that isn't the current stored version.
  static Fate fateOf(UploadRecord upload, Optional<Listed> current, Evidence evidence) {
    UploadRecord.Copy copy = upload.copy();
    if (upload.erased() || evidence.erased()) {
      return Fate.ERASED;
    } else if (evidence.traced()) {
      return Fate.REMOVED;
    } else if (evidence.perhapsErased()) {
      return Fate.UNKNOWN;
    } else if (current.isPresent()) {
      // Only a recovery makes an older version current again. If the upload's time is merely
      // estimated, that is trusted only where the new upload destroys nothing.
      boolean older = current.get().storedMillis() < copy.storedMillis();
      return older && (copy.version().isPresent() || !current.get().nullVersion())
          ? Fate.LOST
          : Fate.UNKNOWN;
    }
    return evidence.checkpoints() || copy.checkpoint() == UploadRecord.Copy.ROLLED_BACK
        ? Fate.LOST
        : Fate.UNKNOWN;
  }
}
