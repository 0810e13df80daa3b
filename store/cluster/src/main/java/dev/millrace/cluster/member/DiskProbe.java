package dev.millrace.cluster.member;

import dev.millrace.base.Clock;
import dev.millrace.net.WriteLatency;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Times a small write and a sync on each file system that holds a node's cluster, catalog or log
/// folder, so that a hung disk is detected regardless of where the node's other threads are stuck.
/// Separate data disks aren't probed. Only one thread may call [#step]. The other methods are
/// thread-safe, and never wait for a disk.
public final class DiskProbe {
  static final Duration HUNG_AFTER = Duration.ofSeconds(5);

  /// A disk is slow when [#ROUNDS] probes in a row take at least this long.
  private static final Duration SLOW = Duration.ofSeconds(1);

  private static final int ROUNDS = 3;

  private record Sample(Path folder, Duration delay) {}

  private record Running(Path folder, long startNanos) {}

  private final List<Path> folders;
  private final Consumer<Path> sync;
  private final Clock clock;
  private volatile @Nullable Running running;
  private volatile Sample last;
  private final AtomicInteger slowRounds = new AtomicInteger();

  /// @param folders the folders to probe. The first must be in the node's data directory (its home)
  public DiskProbe(List<Path> folders, Clock clock) {
    this(folders, folder -> touch(folder, clock), clock);
  }

  DiskProbe(List<Path> folders, Consumer<Path> sync, Clock clock) {
    this.folders = List.copyOf(folders);
    this.sync = sync;
    this.clock = clock.paced();
    this.last = new Sample(folders.getFirst(), Duration.ZERO);
  }

  /// Probes each file system once.
  public void step() {
    Set<Object> devices = new HashSet<>();
    Sample worst = new Sample(folders.getFirst(), Duration.ZERO);
    for (Path folder : folders) {
      running = new Running(folder, clock.nanoTime());
      // Sync only the first folder on each device.
      if (device(folder).filter(devices::add).isPresent()) {
        sync.accept(folder);
      }
      worst = worseOfRunningProbeAnd(worst);
    }
    boolean slow = worst.delay().compareTo(SLOW) >= 0;
    slowRounds.updateAndGet(count -> slow ? count + 1 : 0);
    last = worst;
    running = null;
  }

  /// Returns the probe in progress if it has already taken longer than `worstSoFar`, and otherwise
  /// `worstSoFar`. A hung disk thus shows up although its probe never finishes.
  private Sample worseOfRunningProbeAnd(Sample worstSoFar) {
    Running now = running;
    Duration waited = Duration.ofNanos(now == null ? 0 : clock.nanoTime() - now.startNanos());
    return now != null && waited.compareTo(worstSoFar.delay()) > 0
        ? new Sample(now.folder(), waited)
        : worstSoFar;
  }

  /// Whether a probe of the node's data directory has been blocked for at least `HUNG_AFTER`, and
  /// still is.
  public boolean dataDirectoryIsHung() {
    Running now = running;
    return now != null
        && now.folder().equals(folders.getFirst())
        && clock.nanoTime() - now.startNanos() >= HUNG_AFTER.toNanos();
  }

  public WriteLatency latency() {
    Duration delay = worseOfRunningProbeAnd(last).delay();
    return new WriteLatency(delay, slowRounds.get() >= ROUNDS || delay.compareTo(HUNG_AFTER) >= 0);
  }

  /// Returns `slowDisks`, the slow disks reported by the volumes, plus the slowest probed folder if
  /// it is persistently slow.
  public Map<String, Duration> withProbedSlowDisk(Map<String, Duration> slowDisks) {
    Map<String, Duration> all = new HashMap<>(slowDisks);
    Sample worst = worseOfRunningProbeAnd(last);
    if (latency().lasting()) {
      all.put(worst.folder().toString(), worst.delay());
    }
    return all;
  }

  private static Optional<Object> device(Path folder) {
    try {
      return Optional.of(Files.getAttribute(folder, "unix:dev"));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /// Updates and syncs the folder's modification time. This needs no free space, so it also works
  /// on a full disk.
  private static void touch(Path folder, Clock clock) {
    try (FileChannel channel = FileChannel.open(folder)) {
      Files.setLastModifiedTime(folder, FileTime.fromMillis(clock.machineMillis()));
      channel.force(true);
    } catch (IOException _) {
      // A disk that returns an error isn't hung, and the code that writes to it will report the
      // error.
    }
  }
}
