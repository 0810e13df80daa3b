package dev.millrace.s3.imports;

import dev.millrace.base.IdSource;
import dev.millrace.client.Millrace;

/// What all buckets of one import share.
///
/// @param mirror whether to remove imported versions that the source does not have
/// @param ignoreEtags whether to verify each version by a second read

public record ImportRun(
    Millrace target,
    Mode mode,
    boolean mirror,
    boolean ignoreEtags,
    IdSource ids,
    ImportListener listener) {
  /// What is done.
  public enum Mode {
    /// Copies and repairs, and then compares.
    IMPORT,
    /// Counts what an import would do.
    DRY_RUN,
    /// Only compares.
    CHECK
  }

  boolean writes() {
    return mode == Mode.IMPORT;
  }
}
