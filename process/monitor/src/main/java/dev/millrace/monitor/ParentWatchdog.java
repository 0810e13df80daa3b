package dev.millrace.monitor;

import dev.millrace.base.Waits;
import dev.millrace.cli.command.ExitStatus;
import java.time.Duration;
import java.util.Optional;

/// Ends a node or a monitor when the `millrace local` that it belongs to has ended, even by `kill
/// -9`.
public final class ParentWatchdog {
  /// The variable with the process id of `millrace local`.
  public static final String OWNER = "MILLRACE_OWNER_PID";

  private static final Duration POLL = Duration.ofSeconds(1);

  private ParentWatchdog() {}

  /// Begins to watch the owner. This process then ends as after SIGTERM.
  public static void hold(long ownerPid) {
    Optional<ProcessHandle> owner = ProcessHandle.of(ownerPid);
    Thread.ofPlatform()
        .daemon()
        .name("millrace-parent-watchdog")
        .start(() -> {
          while (owner.filter(Processes::runs).isPresent()) {
            // house: it waits for the end of its owner, and is no part of a node
            Waits.uninterrupted(() -> Thread.sleep(POLL));
          }
          System.exit(ExitStatus.FAILED);
        });
  }
}
