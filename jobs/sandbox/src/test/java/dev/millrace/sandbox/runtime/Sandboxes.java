package dev.millrace.sandbox.runtime;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Clock;
import dev.millrace.sandbox.DiskScratch;
import dev.millrace.sandbox.SandboxLimits;
import dev.millrace.sandbox.files.SharedFolders;
import dev.millrace.sandbox.os.MachineFacts;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;

/// Makes sandboxes that have neither shared folders nor scratch on a disk.
public final class Sandboxes {
  public static final SandboxLimits LIMITS =
      new SandboxLimits(ByteUnits.GIB, 64, 1.0, 512 * ByteUnits.MIB, 600_000);

  private Sandboxes() {}

  public static BubblewrapSandbox of(Path folder, Clock clock) {
    return new BubblewrapSandbox(folder, clock, SharedFolders.NONE, DiskScratch.NONE);
  }

  static BubblewrapSandbox of(
      Path folder, Clock clock, MachineFacts facts, UnaryOperator<List<String>> weakened) {
    return new BubblewrapSandbox(
        folder, clock, facts, weakened, SharedFolders.NONE, DiskScratch.NONE);
  }
}
