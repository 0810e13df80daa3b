package dev.millrace.cli.show;

import dev.millrace.base.ByteUnits;
import dev.millrace.model.JobId;

/// Describes the output that a failed job keeps for a retry.
public final class KeptOutputText {
  private KeptOutputText() {}

  public static String of(JobId job, long sizeBytes) {
    return "%s of output for a retry: continue with 'millrace retry %s --failed', or discard it with 'millrace cancel %s'"
        .formatted(ByteUnits.format(sizeBytes), job, job);
  }
}
