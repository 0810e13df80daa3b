package dev.millrace.cli.files;

import dev.millrace.local.LocalFile;
import dev.millrace.model.KeyFilter;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides which files `sync --watch` should upload or verify. That command repeatedly scans a
/// local folder, such as one that a laboratory instrument writes to. For each scan it calls
/// [#beginScan], then [#observe] for every file, and then [#endScan]. It reports the outcome of
/// each upload through the `record...` methods. Not thread-safe.
///
/// A file is uploaded once it has *settled*, which means that its size, modification time, change
/// time and mode have stayed the same in all scans for at least the *settle time*. File times are
/// never compared with the clock, because an instrument's or file server's clock may be wrong.
/// Inode numbers are ignored, because some network file systems don't keep them stable.
///
/// A *marker* is a file that announces that an instrument's run is complete, so it is uploaded only
/// after the other files in its folder.
///
/// A file that is appended to again and again would be uploaded whole after each pause, so its
/// uploads are spaced out. After an append, the file is uploaded as soon as it has settled and one
/// of these is true:
///
/// - A backoff interval has passed since its last upload. The interval starts at four times the
///   settle time, and doubles with each upload.
/// - It has been unchanged for twice as long as the pause between its last two changes, which
///   suggests that it is finished.
///
/// For example, with a settle time of 10 s, a file that grows every 22 s is stored at intervals of
/// about 40 s, 80 s, 160 s and so on. It is stored a final time about 44 s after its last write.
final class WatchedFiles {
  /// How many times an uploaded file is read again to verify that its content hasn't changed: once
  /// soon after its upload, and once later.
  static final int VERIFICATIONS = 2;

  /// The delay before an uploaded file's first verification, as a multiple of the settle time.
  private static final int FIRST_CHECK_SETTLES = 6;

  /// The minimum delay between the first verification and the last.
  private static final long LAST_CHECK_NANOS = Duration.ofHours(1).toNanos();

  private static final long MAX_RETRY_NANOS = Duration.ofMinutes(5).toNanos();
  private static final long CONFLICT_RETRY_NANOS = Duration.ofMinutes(10).toNanos();

  /// The longest time for which a growing file must stay unchanged before it is uploaded.
  private static final long MAX_QUIET_NANOS = Duration.ofMinutes(10).toNanos();

  private static final long MAX_APPEND_INTERVAL_NANOS = Duration.ofHours(6).toNanos();

  /// The time after which a file is overdue, as a multiple of the settle time. A file that keeps
  /// changing for this long is reported. A marker also waits no longer than this for files that are
  /// newer than the marker.
  private static final int OVERDUE_SETTLES = 12;

  /// The approximate number of already stored files whose change time (ctime) is read in one scan.
  /// Reading it takes a second system call, so in a large folder each scan checks a different
  /// subset.
  private static final int CHANGE_TIMES_PER_SCAN = 2000;

  enum Action {
    NONE,
    /// Compare the file with the store, and upload it if necessary.
    UPLOAD,
    /// Read the file again, to check that it still has the content that was uploaded.
    VERIFY,
    /// Verify the file right away, because a marker for its folder is about to be stored.
    VERIFY_NOW
  }

  /// What an upload needs to know about a due file.
  ///
  /// @param changeNanos the file's change time (ctime)
  /// @param distrusted whether its content may differ from the stored copy although its size and
  ///   times are unchanged
  /// @param outages how many of its uploads in a row have ended with a failure of the server
  record Due(String path, LocalFile file, long changeNanos, boolean distrusted, int outages) {}

  /// The upload history of a file that may be growing.
  ///
  /// @param tailChecksum a checksum of the last bytes that were stored
  /// @param storedNanos when the last upload happened
  /// @param intervalNanos the current backoff interval, or 0 if the last upload wasn't an append
  record Growth(long sizeBytes, long tailChecksum, long storedNanos, long intervalNanos) {}

  /// What is known about one file. `modified` and `changeNanos` (the ctime) are the file's own
  /// times. The other fields that end in `Nanos` are readings of the watcher's monotonic clock.
  private static final class State {
    long sizeBytes;
    FileTime modified = FileTime.fromMillis(0);
    int mode;
    long changeNanos;

    /// The number of the last scan that found the file.
    long lastScan;

    /// When the watcher last noticed a change to the file.
    long lastChangedNanos;

    long missingSinceNanos;

    /// The state of the awaited upload, or null if the file isn't waiting for one.
    @Nullable Pending pending;

    @Nullable Growth growth;

    /// What to do at time `actionNanos`. It applies only while `pending` is null.
    Action action = Action.NONE;

    long actionNanos;

    /// Whether a marker has just appeared in the file's folder or above it. If the file has a
    /// verification scheduled, the next scan then makes it due immediately.
    boolean beforeMarker;

    boolean matches(LocalFile file) {
      return sizeBytes == file.sizeBytes()
          && modified.equals(file.modified())
          && mode == file.mode().orElse(0);
    }
  }

  /// The state of a file that is waiting to be uploaded.
  private static final class Pending {
    /// When the file began to wait.
    long sinceNanos;

    /// When the file began to wait, or was last seen to be settled, whichever is later.
    long unsettledSinceNanos;

    /// The earliest time for the next upload attempt.
    long dueNanos;

    /// The current backoff delay after failed uploads, or 0 if none has failed.
    long retryNanos;

    // `outages` and `distrusted` are explained in `Due`.
    int outages;
    boolean marker;
    boolean distrusted;

    /// The error message of the last attempt, or null if none has failed since the file changed.
    @Nullable String failure;
  }

  private final Map<String, State> states = new HashMap<>();

  /// The files that are waiting to be uploaded, which are those with a `Pending` state.
  private final NavigableMap<String, State> waiting = new TreeMap<>();

  /// Files that the last scan didn't find, and that have been missing for less than the settle
  /// time.
  private final NavigableMap<String, State> missing = new TreeMap<>();

  /// The files that aren't uploaded because someone removed or replaced their stored copy, each
  /// with an explanation.
  private final NavigableMap<String, String> conflicts = new TreeMap<>();

  private final Set<String> foldersWithNewMarkers = new HashSet<>();

  /// Matches the names of markers in addition to the built-in ones.
  private final KeyFilter extraMarkers;

  private final long settleNanos;
  private long scanNumber;
  private long scanStartNanos;

  /// The number of files that the current scan has found so far.
  private int seenCount;

  /// Each stored file's change time is read once in this many scans.
  private int changeTimeCheckPeriod = 1;

  WatchedFiles(Duration settle, KeyFilter extraMarkers) {
    this.settleNanos = settle.toNanos();
    this.extraMarkers = extraMarkers;
  }

  void beginScan(long nowNanos) {
    scanNumber++;
    scanStartNanos = nowNanos;
    seenCount = 0;
    changeTimeCheckPeriod = 1 + states.size() / CHANGE_TIMES_PER_SCAN;
  }

  /// Records a file that the current scan has found, and returns what is due for it.
  Action observe(String path, LocalFile file, long nowNanos) {
    seenCount++;
    State state = states.get(path);
    if (state == null) {
      state = new State();
      states.put(path, state);
    } else if (state.matches(file) && !hasNewChangeTime(path, state, file)) {
      state.lastScan = scanNumber;
      return action(state);
    }
    // The file is new or has changed, so nothing is due until it settles.
    state.lastScan = scanNumber;
    state.sizeBytes = file.sizeBytes();
    state.modified = file.modified();
    state.mode = file.mode().orElse(0);
    state.changeNanos = file.readChangeNanos();
    changed(path, state, nowNanos);
    return Action.NONE;
  }

  /// Whether a file's change time differs from the recorded one. It is read in every scan for a
  /// file that is waiting for upload or is below a new marker. Other files take turns (see
  /// `CHANGE_TIMES_PER_SCAN`).
  private boolean hasNewChangeTime(String path, State state, LocalFile file) {
    return (state.pending != null
            || state.beforeMarker
            || (path.hashCode() + scanNumber) % changeTimeCheckPeriod == 0)
        && file.readChangeNanos() != state.changeNanos;
  }

  /// Returns what is due for a file that hasn't changed since the previous scan.
  private Action action(State state) {
    boolean beforeMarker = state.beforeMarker;
    state.beforeMarker = false;
    if (state.pending != null) {
      if (scanStartNanos - state.lastChangedNanos >= settleNanos) {
        state.pending.unsettledSinceNanos = scanStartNanos;
      }
      return scanStartNanos - state.pending.dueNanos >= 0 ? Action.UPLOAD : Action.NONE;
    }
    if (beforeMarker && state.action == Action.VERIFY) {
      return Action.VERIFY_NOW;
    }
    return scanStartNanos - state.actionNanos >= 0 ? state.action : Action.NONE;
  }

  /// Records that a file is new or has changed, and sets the time at which its upload is due.
  private void changed(String path, State state, long nowNanos) {
    long pauseNanos = nowNanos - state.lastChangedNanos;
    Pending pending = pending(path, state, nowNanos);
    if (pending.marker) {
      foldersWithNewMarkers.add(SpecialFileNames.folder(path));
    }
    conflicts.remove(path);
    state.lastChangedNanos = nowNanos;
    long delayNanos = settleNanos;
    Growth growth = state.growth;
    // Delay a file that has grown since its last upload, as the class comment describes. A file
    // that paused for more than five minutes only has to settle.
    if (growth != null
        && state.sizeBytes > growth.sizeBytes()
        && 2 * pauseNanos <= MAX_QUIET_NANOS) {
      long untilInterval = growth.storedNanos() + growth.intervalNanos() - nowNanos;
      delayNanos = Math.max(settleNanos, Math.min(2 * pauseNanos, untilInterval));
    }
    pending.dueNanos = nowNanos + delayNanos;
    pending.retryNanos = 0;
    pending.failure = null;
  }

  /// Returns the file's `Pending` state, first adding the file to `waiting` if it isn't there yet.
  private Pending pending(String path, State state, long nowNanos) {
    if (state.pending == null) {
      state.pending = new Pending();
      state.pending.sinceNanos = nowNanos;
      state.pending.unsettledSinceNanos = nowNanos;
      state.pending.marker = SpecialFileNames.isMarker(path, extraMarkers);
      waiting.put(path, state);
    }
    return state.pending;
  }

  /// Forgets the files that have been missing for the settle time, and returns them. Because of
  /// this delay, a renamed file becomes due under its new name before its old name is forgotten.
  List<String> endScan(long nowNanos) {
    missing.values().removeIf(state -> state.lastScan == scanNumber);
    // Search all files only if the counts show that one has newly gone missing.
    if (seenCount + missing.size() != states.size()) {
      states.forEach((path, state) -> {
        if (state.lastScan != scanNumber && missing.putIfAbsent(path, state) == null) {
          state.missingSinceNanos = nowNanos;
        }
      });
    }
    List<String> gone = new ArrayList<>();
    missing.forEach((path, state) -> {
      if (scanStartNanos - state.missingSinceNanos >= settleNanos) {
        gone.add(path);
      }
    });
    for (String path : gone) {
      Stream.of(states, waiting, missing, conflicts).forEach(map -> map.remove(path));
    }
    if (!foldersWithNewMarkers.isEmpty()) {
      states.forEach(this::prepareForMarker);
      foldersWithNewMarkers.clear();
    }
    return gone;
  }

  /// Treats a file as finished if a new marker has appeared in its folder or above it. A waiting
  /// file then only has to settle, without the extra delay for growing files. A stored file gets
  /// its scheduled verification in the next scan.
  private void prepareForMarker(String path, State state) {
    // Try each enclosing folder in turn: for `a/b/c`, the root, `a/` and `a/b/`.
    int end = 0;
    while (!foldersWithNewMarkers.contains(path.substring(0, end))) {
      end = path.indexOf('/', end) + 1;
      if (end == 0) {
        return;
      }
    }
    state.beforeMarker = true;
    if (state.pending != null && state.pending.failure == null) {
      state.pending.dueNanos = state.lastChangedNanos + settleNanos;
    }
  }

  /// Whether the file exists, or has been missing for less than the settle time.
  boolean contains(String path) {
    return states.containsKey(path);
  }

  /// Whether the last scan found the file.
  boolean isPresent(String path) {
    return states.containsKey(path) && !missing.containsKey(path);
  }

  boolean isWaiting(String path) {
    return waiting.containsKey(path);
  }

  boolean isInConflict(String path) {
    return conflicts.containsKey(path);
  }

  boolean isWaitingMarker(String path) {
    Pending pending = state(path).pending;
    return pending != null && pending.marker;
  }

  /// Returns a file in or below the marker's folder that must be dealt with before this marker may
  /// be stored. Age is judged by modification time. The following files block a marker:
  ///
  /// - Any waiting file that is older than the marker, including another marker.
  /// - A waiting ordinary file that is exactly as old as the marker.
  /// - A waiting ordinary file that is newer, but only until the marker has been unchanged for
  ///   `OVERDUE_SETTLES` times the settle time.
  /// - A file with a temporary name that has just disappeared, and whose stored copy must still be
  ///   cleaned up.
  Optional<String> fileBlockingMarker(String marker) {
    State markerState = state(marker);
    String folder = SpecialFileNames.folder(marker);
    boolean waitsForNewerFiles =
        scanStartNanos - markerState.lastChangedNanos < OVERDUE_SETTLES * settleNanos;
    return below(waiting, folder)
        .filter(entry -> {
          int order = entry.getValue().modified.compareTo(markerState.modified);
          return order < 0
              || (!isWaitingMarker(entry.getKey()) && (order == 0 || waitsForNewerFiles));
        })
        .map(Map.Entry::getKey)
        .findFirst()
        .or(() ->
            below(missing, folder)
                .map(Map.Entry::getKey)
                .filter(SpecialFileNames::isTemporary)
                .findFirst());
  }

  private static Stream<Map.Entry<String, State>> below(
      NavigableMap<String, State> files, String folder) {
    // Follow the keys one by one, because a stream over a tail map would first count all its
    // entries.
    return Stream.iterate(
        files.ceilingEntry(folder),
        entry -> entry != null && entry.getKey().startsWith(folder),
        entry -> files.higherEntry(entry.getKey()));
  }

  /// Whether a file has been waiting for so long that the user should be told why.
  boolean isOverdue(String path) {
    Pending pending = state(path).pending;
    return pending != null && scanStartNanos - pending.sinceNanos >= OVERDUE_SETTLES * settleNanos;
  }

  Due due(String path, LocalFile file) {
    State state = state(path);
    Pending pending = state.pending;
    return new Due(
        path,
        file,
        state.changeNanos,
        pending != null && pending.distrusted,
        pending == null ? 0 : pending.outages);
  }

  Optional<Growth> growth(String path) {
    return Optional.ofNullable(state(path).growth);
  }

  /// Records an upload, and updates the file's backoff interval.
  ///
  /// @param appended whether the file had only grown at its end since the previous upload
  void recordUpload(String path, long tailChecksum, boolean appended, long nowNanos) {
    State state = state(path);
    long intervalNanos = 0;
    if (appended && state.growth != null) {
      intervalNanos =
          Math.min(
              MAX_APPEND_INTERVAL_NANOS,
              Math.max(4 * settleNanos, 2 * state.growth.intervalNanos()));
    }
    state.growth = new Growth(state.sizeBytes, tailChecksum, nowNanos, intervalNanos);
  }

  /// Records that the store has the file's content, and schedules its next verification.
  ///
  /// @param checks how many verifications remain, from 0 to [#VERIFICATIONS]. The first is due
  ///   after six times the settle time, and the second at least an hour later
  void recordStored(String path, int checks, long nowNanos) {
    long firstCheckNanos = FIRST_CHECK_SETTLES * settleNanos;
    conflicts.remove(path);
    schedule(
        path,
        checks == 0 ? Action.NONE : Action.VERIFY,
        nowNanos
            + (checks == VERIFICATIONS
                ? firstCheckNanos
                : Math.max(firstCheckNanos, LAST_CHECK_NANOS)));
  }

  /// Records that someone removed or replaced the stored file. It is compared again from time to
  /// time, so that the problem clears once the file has been restored.
  void recordConflict(String path, String why, long nowNanos) {
    conflicts.put(path, why);
    schedule(path, Action.UPLOAD, nowNanos + CONFLICT_RETRY_NANOS);
  }

  /// Makes all stored files due for another comparison with the store.
  void compareAllAgain() {
    for (State state : states.values()) {
      state.action = Action.UPLOAD;
      state.actionNanos = scanStartNanos;
    }
  }

  /// Ends the file's wait for an upload, and sets the next action to take on it.
  private void schedule(String path, Action action, long atNanos) {
    State state = state(path);
    state.pending = null;
    state.action = action;
    state.actionNanos = atNanos;
    waiting.remove(path);
  }

  /// Records that the file no longer has the stored content, although its times are unchanged.
  void distrust(String path, long nowNanos) {
    State state = state(path);
    changed(path, state, nowNanos);
    pending(path, state, nowNanos).distrusted = true;
  }

  /// Schedules another attempt, with exponential backoff.
  void recordFailure(String path, String why, long nowNanos) {
    Pending pending = pending(path, state(path), nowNanos);
    pending.retryNanos = Math.min(MAX_RETRY_NANOS, Math.max(settleNanos, 2 * pending.retryNanos));
    pending.dueNanos = nowNanos + pending.retryNanos;
    pending.failure = why;
  }

  /// Records that the server failed during the file's upload, which may nonetheless have succeeded.
  void recordOutage(String path, long nowNanos) {
    Pending pending = pending(path, state(path), nowNanos);
    pending.outages++;
    pending.distrusted = true;
  }

  /// The error messages of the files whose last upload failed.
  List<String> failures() {
    return waiting.values().stream()
        .flatMap(state -> Stream.ofNullable(Objects.requireNonNull(state.pending).failure))
        .toList();
  }

  List<String> conflicts() {
    return List.copyOf(conflicts.values());
  }

  /// The files that have kept changing for a long time, without ever settling.
  List<String> unsettled() {
    return waiting.entrySet().stream()
        .filter(entry -> {
          State state = entry.getValue();
          long sinceNanos = Objects.requireNonNull(state.pending).unsettledSinceNanos;
          return state.lastChangedNanos - sinceNanos >= OVERDUE_SETTLES * settleNanos;
        })
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Returns the file that has been waiting longest. `nowNanos` and `now` are the current time on
  /// the monotonic clock and the wall clock, and are used to convert between the two.
  Optional<WatchStatus.Waiting> oldestWaiting(long nowNanos, Instant now) {
    WatchStatus.Waiting oldest = null;
    for (Map.Entry<String, State> entry : waiting.entrySet()) {
      Instant since =
          now.minusNanos(nowNanos - Objects.requireNonNull(entry.getValue().pending).sinceNanos);
      if (oldest == null || since.isBefore(oldest.since())) {
        oldest = new WatchStatus.Waiting(entry.getKey(), since);
      }
    }
    return Optional.ofNullable(oldest);
  }

  private State state(String path) {
    return Objects.requireNonNull(states.get(path));
  }
}
