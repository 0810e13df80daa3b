package dev.millrace.wire;

/// The one number that says what a cluster may write. Each log entry names one, and the highest so
/// far is in force. Only `millrace upgrade finish` raises it.
///
/// A new command, or a new layout of anything on a disk, needs a new number, and may be written
/// only when that number is in force. `FeatureFormatTest` has the layouts of each number.
public final class FeatureFormat {

  /// From this format on versions are noted for the job that made them.
  public static final int DESCENDANTS = 1;

  /// From this format on answers that are files are recorded.
  public static final int FILES = 2;

  /// From this format on versions have file attributes.
  public static final int ATTRIBUTES = 3;

  /// From this format on the time at which an entry is executed never goes back.
  public static final int TIME = 4;

  /// From this format on commands have ids, and volumes have epochs.
  public static final int IDS = 5;

  /// From this format on there are the commands of a cluster.
  public static final int CLUSTER = 6;

  /// From this format on the jobs of a cluster run on all its workers.
  public static final int JOBS = 7;

  /// From this format on there are general records, commands with a condition on a key, programs
  /// with settings, striped volumes, and what S3 adds to buckets and versions.
  public static final int RECORDS = 8;

  /// From this format on the catalog counts jobs, and has an index of them by owner and of those
  /// that have not ended. It also keeps the sources of each job, can redact a job, and counts and
  /// limits what buckets and accounts hold. Imported versions have their origin.
  public static final int INDEXES = 9;

  /// From this format on the catalog moves keys, and records their former names. Commands may have
  /// environments and rows.
  public static final int MOVES = 10;

  /// From this format on there is what release 0.5 adds, such as commands that reduce by key.
  public static final int RELEASE_05 = 11;

  /// The format of what release 0.6 adds, such as sandbox levels.
  public static final int RELEASE_06 = 12;

  /// The format of what release 0.7 adds, such as jobs that publish only if their output is
  /// unchanged.
  public static final int RELEASE_07 = 13;

  private FeatureFormat() {}

  /// The highest format that this version knows. Older ones are read and executed as they were.
  public static int newest() {
    return RELEASE_07;
  }
}
