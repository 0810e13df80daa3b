package dev.millrace.node.contract;

/// What the store promises, whichever way a file gets in or out. These are the contract's rows.
enum Promise {
  /// The audit log says who read or changed a file.
  AUDITED,
  /// A result is replaced only by someone who named that file or was shown it, and it then remains
  /// as an earlier version if the bucket keeps versions.
  OTHER_RESULTS_KEPT,
  /// A symbolic link is never passed off as the file, and the server never follows one.
  LINKS_NOT_PASSED_OFF,
  /// Every stored byte is counted, shown and can be freed.
  BYTES_COUNTED,
  /// Unchanged content isn't charged again.
  CHARGED_ONCE,
  /// Reading, writing and deleting each need their permission.
  PERMISSIONS,
  /// A bucket's object lock covers new versions, and no locked version is lost.
  LOCKS,
  /// Each change is sent to the bucket's webhook.
  EVENTS,
  /// A rule processes each file that arrives.
  RULES,
  /// `explain` finds the job and the inputs behind a result.
  EXPLAIN,
  /// `erase` destroys a file and its results, and nothing delivers them afterwards.
  ERASE
}
