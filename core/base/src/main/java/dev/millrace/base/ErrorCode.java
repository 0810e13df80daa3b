package dev.millrace.base;

/// The numbered reasons why an operation fails. The numbers are stable, because scripts and other
/// nodes see them. Each frontend maps a code to its own form (exit status, HTTP status, errno) with
/// one exhaustive `switch` over [Kind] or over the codes.
///
/// In the descriptions below, a *home* is a node's data directory, the *catalog* is the metadata
/// database, and the *masters* are the nodes that store the catalog. The *balancer* is the job
/// scheduler. A *chunk* is a section of a stored file, and a *volume* is a group of chunks that are
/// stored on the same nodes.
///
/// The reference page `docs/reference/errors.md` is generated from the comments on the codes and
/// their kinds.
public enum ErrorCode {
  /// An option, parameter or field has an invalid value.
  INVALID_ARGUMENT(1001, Kind.USER),
  /// The caller or the process doesn't have a permission that the request requires.
  ACCESS_DENIED(1002, Kind.USER),
  /// The token, password, key or session is missing, wrong or expired.
  UNAUTHENTICATED(1003, Kind.USER),
  /// A precondition of the request failed, or the operation isn't allowed in the current state.
  PRECONDITION_FAILED(1004, Kind.USER),
  /// A local file or folder does not exist, or a selection matches no file.
  NO_SUCH_FILE(1005, Kind.USER),
  /// The bucket does not exist.
  NO_SUCH_BUCKET(1010, Kind.USER),
  /// A bucket with this name already exists.
  BUCKET_EXISTS(1011, Kind.USER),
  /// The bucket can't be removed, because it is not empty.
  BUCKET_NOT_EMPTY(1012, Kind.USER),
  /// The bucket name is invalid.
  INVALID_BUCKET_NAME(1013, Kind.USER),
  /// The bucket has no current object with this key.
  NO_SUCH_KEY(1020, Kind.USER),
  /// The object has no version with this id.
  NO_SUCH_VERSION(1021, Kind.USER),
  /// The key is invalid, or can't be used as a local file name.
  INVALID_KEY(1022, Kind.USER),
  /// The byte range is outside the object.
  INVALID_RANGE(1023, Kind.USER),
  /// A file, request or selection exceeds a limit, which is stated in the message.
  TOO_LARGE(1024, Kind.USER),
  /// The data doesn't match the checksum that was sent with it.
  DIGEST_MISMATCH(1025, Kind.USER),
  /// The request body doesn't match its declared length.
  INCOMPLETE_BODY(1026, Kind.USER),
  /// A file, upload or record changed while it was in use. Read it again.
  INPUT_CHANGED(1027, Kind.USER),
  /// A chunk with this ID already exists with different contents.
  CHUNK_DIFFERS(1028, Kind.USER),
  /// Data written for this request is no longer available. Upload it again.
  CHUNK_GONE(1029, Kind.USER),
  /// No job has this id.
  NO_SUCH_JOB(1030, Kind.USER),
  /// No built-in program or plug-in has this name. Run `millrace run` to list the programs.
  NO_SUCH_PROGRAM(1031, Kind.USER),
  /// The input isn't in the expected format.
  BAD_INPUT(1032, Kind.USER),
  /// The job failed. Run `millrace job ID` to see why.
  JOB_FAILED(1033, Kind.USER),
  /// The job or the transfer was cancelled.
  CANCELLED(1034, Kind.USER),
  /// The job's command failed. Run `millrace logs ID` to see its standard error.
  PROGRAM_FAILED(1035, Kind.USER),
  /// A plug-in threw an exception, returned an invalid value or timed out.
  PLUGIN_FAILED(1036, Kind.USER),
  /// A file can be interpreted in more than one way. The message lists the `--answer` choices.
  ANSWER_NEEDED(1037, Kind.USER),
  /// Another process is using the home, or a node started from a copy of it has replaced this one.
  HOME_IN_USE(1040, Kind.USER),
  /// The home was written by a newer release, or the file that records its format is missing.
  HOME_VERSION(1041, Kind.USER),
  /// The master key needed to decrypt the data is missing. Restore it from your backup copy.
  KEY_MISSING(1042, Kind.USER),
  /// The key is not the one that encrypted the data.
  KEY_WRONG(1043, Kind.USER),
  /// A setting, an environment variable or a file in the home is invalid.
  CONFIGURATION(1044, Kind.USER),
  /// No worker has the sandbox that the command requires. Run `millrace doctor` to see why.
  SANDBOX_INCOMPLETE(1045, Kind.USER),
  /// This node doesn't support the operation, or the cluster upgrade hasn't been finished.
  UNSUPPORTED(1046, Kind.USER),
  /// The version is protected by a retention period or a legal hold.
  OBJECT_LOCKED(1047, Kind.USER),
  /// The account, group, link, key or other record does not exist.
  NO_SUCH_RECORD(1050, Kind.USER),
  /// An account, group or other record with this name already exists.
  RECORD_EXISTS(1051, Kind.USER),
  /// The share link or invitation is no longer valid. Ask the sender for a new one.
  LINK_ENDED(1055, Kind.USER),
  /// The password is correct, but a two-factor authentication code is also required.
  SECOND_FACTOR_NEEDED(1070, Kind.USER),
  /// The password is correct, but the user must first set up a second factor in the console.
  SECOND_FACTOR_MISSING(1071, Kind.USER),
  /// Storing the file would exceed a bucket or account quota.
  QUOTA_EXCEEDED(1072, Kind.USER),
  /// A required node isn't responding, or the masters have no quorum.
  UNAVAILABLE(2001, Kind.RETRYABLE),
  /// The request timed out. The change may still have been made, so check before you retry.
  TIMEOUT(2002, Kind.RETRYABLE),
  /// The request was sent to a node that isn't the leader or the primary balancer.
  NOT_LEADER(2003, Kind.RETRYABLE),
  /// A signal or a shutdown interrupted the work.
  INTERRUPTED(2004, Kind.RETRYABLE),
  /// The other node no longer recognises this session. Reconnect.
  NO_SUCH_SESSION(2005, Kind.RETRYABLE),
  /// The request refers to an outdated volume or balancer epoch.
  STALE_EPOCH(2006, Kind.RETRYABLE),
  /// A disk is full except for its reserved space. Delete files or add a disk.
  DISK_FULL(3001, Kind.EXHAUSTED),
  /// The volume has reached its maximum size, so the writer needs a new one.
  VOLUME_FULL(3002, Kind.EXHAUSTED),
  /// The file system or the volume does not accept writes. Check the disk.
  READ_ONLY(3003, Kind.EXHAUSTED),
  /// The node is overloaded, or another request is using the same resource. Try again shortly.
  BUSY(3004, Kind.EXHAUSTED),
  /// A command exceeded a sandbox limit, or the maximum number of items has been reached.
  LIMIT_HIT(3005, Kind.EXHAUSTED),
  /// The file wasn't stored because too few copies could be written. See `millrace health`.
  TOO_FEW_COPIES(3006, Kind.EXHAUSTED),
  /// There have been too many failed sign-in attempts, or too many are in progress.
  TOO_MANY_REQUESTS(3007, Kind.EXHAUSTED),
  /// Stored or received data is damaged. Run `millrace health` to list damaged files.
  CORRUPT_DATA(4001, Kind.CORRUPT),
  /// The catalog is damaged. See `millrace help catalog`.
  CORRUPT_CATALOG(4002, Kind.CORRUPT),
  /// The catalog's log is damaged. See `millrace help catalog`.
  CORRUPT_LOG(4003, Kind.CORRUPT),
  /// A disk, file or network operation failed.
  IO_ERROR(5001, Kind.INTERNAL),
  /// You have found a bug in Millrace. Please report it and include the message.
  BUG(5002, Kind.INTERNAL);

  /// What the caller can do about a failure.
  public enum Kind {
    /// The request is invalid, and will fail again if you repeat it unchanged.
    USER,
    /// The request may succeed if you retry it later or on another node.
    RETRYABLE,
    /// A resource has run out. The same request can succeed once some of it has been freed.
    EXHAUSTED,
    /// The stored data differs from what was written. Millrace never retries these silently.
    CORRUPT,
    /// The machine has a hardware or system problem, or Millrace has a bug.
    INTERNAL
  }

  private final int number;
  private final Kind kind;

  ErrorCode(int number, Kind kind) {
    this.number = number;
    this.kind = kind;
  }

  /// The stable number.
  public int number() {
    return number;
  }

  public Kind kind() {
    return kind;
  }

  /// Whether the error means that another process was temporarily unable to serve a call, as
  /// opposed to the caller giving up.
  public boolean isOutage() {
    return kind == Kind.RETRYABLE && this != INTERRUPTED;
  }

  /// Returns the code with this number, or [#BUG] for an unknown number from a newer release.
  public static ErrorCode ofNumber(int number) {
    for (ErrorCode code : values()) {
      if (code.number == number) {
        return code;
      }
    }
    return BUG;
  }
}
