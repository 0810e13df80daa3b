package dev.millrace.worker.reserve;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Check;
import dev.millrace.base.Clock;
import dev.millrace.model.TaskLimits;
import dev.millrace.model.task.ResourceClaim;
import dev.millrace.model.task.Resources;
import dev.millrace.net.Registration;
import dev.millrace.sandbox.MachineSize;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// Reservations that all processes of one user on a Linux machine share, whatever their homes. See
/// decision 117.
///
/// There is no lock, so a process that is stopped or killed at any point blocks no other. A claim
/// is first written as granted, and then checked against the others. Of two that do so at the same
/// time, at least one sees the other and steps back.
public final class MachineReservations implements Reservations {
  private static final Path SHARED_MEMORY = Path.of("/dev/shm");

  /// One part in this many of the memory is left to the system and the nodes.
  private static final int KEPT_PARTS = 10;

  private static final long MIN_KEPT_BYTES = 512 * ByteUnits.MIB;

  /// Makes the arrivals of this process differ.
  private static final AtomicLong LAST_ARRIVAL = new AtomicLong();

  private final List<Path> parents;
  private final Resources capacity;

  /// When this process started, or 0 before the first claim.
  private volatile long startTicks;

  /// @param parents where the folder of the claims may be, the best first
  public MachineReservations(List<Path> parents, Resources capacity) {
    this.parents = List.copyOf(parents);
    this.capacity = capacity;
  }

  /// The reservations of this machine. Nothing is reserved on systems other than Linux.
  ///
  /// @param configured the capacity, where 0 stands for what the machine has
  /// @param fallback a folder of this node, for a machine without shared memory
  public static Reservations open(Resources configured, Path fallback) {
    return MachineSize.read()
        .<Reservations>map(size ->
            new MachineReservations(List.of(SHARED_MEMORY, fallback), capacityOf(size, configured)))
        .orElse(NONE);
  }

  /// Even the smallest machine holds one command with the default limits.
  static Resources capacityOf(MachineSize size, Resources configured) {
    long keptBytes = Math.max(MIN_KEPT_BYTES, size.memoryBytes() / KEPT_PARTS);
    long usualBytes = Math.max(TaskLimits.USUAL.memoryBytes(), size.memoryBytes() - keptBytes);
    return new Resources(
        configured.memoryBytes() > 0 ? configured.memoryBytes() : usualBytes,
        configured.milliCores() > 0
            ? configured.milliCores()
            : size.processors() * Resources.ONE_CORE);
  }

  @Override
  public Resources capacity() {
    return capacity;
  }

  @Override
  public Registration reserve(Resources demand, Runnable whileWaiting) throws IOException {
    Check.that(capacity.holds(demand), "%s of %s", demand, capacity);
    ClaimFolder folder = ClaimFolder.open(parents);
    ClaimFile waiting = newClaim(demand);
    ClaimFile granted = waiting.withGranted(true);
    // With room to spare, nothing has to keep the claim's place in the queue.
    if (confirm(folder, granted)) {
      return () -> folder.remove(granted);
    }
    folder.add(waiting);
    try (ClaimWatcher watcher = folder.watcher()) {
      while (!(grantable(folder, waiting) && confirm(folder, granted))) {
        whileWaiting.run();
        watcher.await();
      }
      return () -> folder.remove(granted);
    } finally {
      folder.remove(waiting);
    }
  }

  /// All processes of a Linux machine read the same monotonic clock.
  private ClaimFile newClaim(Resources demand) throws IOException {
    long arrival = LAST_ARRIVAL.updateAndGet(last -> Math.max(last + 1, Clock.system().nanoTime()));
    long process = ProcessHandle.current().pid();
    if (startTicks == 0) {
      startTicks = ProcessState.of(process).map(ProcessState::startTicks).orElse(0L);
    }
    return new ClaimFile(process, startTicks, new ResourceClaim(arrival, demand, false));
  }

  private boolean grantable(ClaimFolder folder, ClaimFile own) throws IOException {
    return own.claim().grantable(folder.others(own), capacity);
  }

  private boolean confirm(ClaimFolder folder, ClaimFile granted) throws IOException {
    boolean confirmed = false;
    folder.add(granted);
    try {
      confirmed = grantable(folder, granted);
      return confirmed;
    } finally {
      if (!confirmed) {
        folder.remove(granted);
      }
    }
  }
}
