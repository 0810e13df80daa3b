package dev.millrace.cli.files;

import dev.millrace.cli.local.LocalFile;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// Decides from repeated scans of a folder which files are due for upload. Not thread-safe.
///
/// A file has *settled* when two scans that are at least the settle time apart, and all scans
/// between them, saw the same size, modification time and mode. Modification times are never
/// compared with the clock, because an instrument's or file server's clock may be wrong. Inode
/// numbers are ignored, because some network file systems don't keep them stable.
final class WatchedFiles {
  private static final long MAX_RETRY_NANOS = Duration.ofMinutes(5).toNanos();

  private static final class State {
    final long sizeBytes;
    final FileTime modified;
    final int mode;
    long dueNanos;
    long waitingSinceNanos;
    long retryNanos;
    long lastScan;
    long missingSinceNanos;
    boolean uploaded;

    State(LocalFile file, long dueNanos) {
      this.sizeBytes = file.sizeBytes();
      this.modified = file.modified();
      this.mode = file.mode().orElse(0);
      this.dueNanos = dueNanos;
    }

    boolean matches(LocalFile file) {
      return sizeBytes == file.sizeBytes()
          && modified.equals(file.modified())
          && mode == file.mode().orElse(0);
    }
  }

  private final Map<String, State> states = new HashMap<>();

  /// Files that disappeared with the folder's entire contents, and haven't been seen since.
  private final Set<String> vanished = new HashSet<>();

  private final long settleNanos;
  private long scan;
  private long scanStartNanos;

  WatchedFiles(Duration settle) {
    this.settleNanos = settle.toNanos();
  }

  void beginScan(long nowNanos) {
    scan++;
    scanStartNanos = nowNanos;
  }

  /// Records a file that the current scan has found, and returns whether it is due for upload.
  boolean observe(String path, LocalFile file, long nowNanos) {
    vanished.remove(path);
    State state = states.get(path);
    if (state != null && state.matches(file)) {
      state.lastScan = scan;
      return !state.uploaded && scanStartNanos - state.dueNanos >= 0;
    }
    State changed = new State(file, nowNanos + settleNanos);
    changed.lastScan = scan;
    changed.waitingSinceNanos =
        state == null || state.uploaded ? nowNanos : state.waitingSinceNanos;
    states.put(path, changed);
    return false;
  }

  /// Forgets the files that have been missing for the settle time, and returns whether there were
  /// any. A renamed file is therefore due under its new name before its old name is forgotten.
  boolean endScan(long nowNanos) {
    for (State state : states.values()) {
      if (state.lastScan == scan - 1) {
        state.missingSinceNanos = nowNanos;
      }
    }
    return states
        .values()
        .removeIf(state ->
            state.lastScan < scan - 1 && scanStartNanos - state.missingSinceNanos >= settleNanos);
  }

  /// Protects all known files from deletion until they are seen again. Otherwise, the first file
  /// that an instrument writes to a disconnected drive's mount point would delete all the others.
  void markAllVanished() {
    vanished.addAll(states.keySet());
  }

  boolean hasVanished() {
    return !vanished.isEmpty();
  }

  /// Whether the file exists, has been missing for less than the settle time, or is protected by
  /// [#markAllVanished].
  boolean contains(String path) {
    return states.containsKey(path) || vanished.contains(path);
  }

  void uploaded(String path) {
    Objects.requireNonNull(states.get(path)).uploaded = true;
  }

  /// Schedules another attempt, with exponential backoff.
  void failed(String path, long nowNanos) {
    State state = Objects.requireNonNull(states.get(path));
    state.retryNanos = Math.min(MAX_RETRY_NANOS, Math.max(settleNanos, 2 * state.retryNanos));
    state.dueNanos = nowNanos + state.retryNanos;
  }

  Optional<WatchStatus.Waiting> oldestWaiting(long nowNanos, Instant now) {
    return states.entrySet().stream()
        .filter(entry -> !entry.getValue().uploaded)
        .min((a, b) -> Long.signum(a.getValue().waitingSinceNanos - b.getValue().waitingSinceNanos))
        .map(entry ->
            new WatchStatus.Waiting(
                entry.getKey(), now.minusNanos(nowNanos - entry.getValue().waitingSinceNanos)));
  }

  boolean hasFailures() {
    return states.values().stream().anyMatch(state -> !state.uploaded && state.retryNanos > 0);
  }
}
