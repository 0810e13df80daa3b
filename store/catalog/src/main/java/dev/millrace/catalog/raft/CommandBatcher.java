package dev.millrace.catalog.raft;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.ByteUnits;
import dev.millrace.base.Check;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Linger;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import dev.millrace.catalog.raft.PendingEntry.PendingCommand;
import dev.millrace.catalog.state.EntryCodec;
import dev.millrace.catalog.state.EntryTime;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CommandId;
import dev.millrace.wire.catalog.CallCodec;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Batches catalog commands into Raft log entries, so that many commands share one disk sync (group
/// commit). Thread-safe.
///
/// Each entry is first written and synced to disk, and then executed. While entry 1 is being
/// synced, new commands wait in a queue. Once entry 1 is durable, they are sent to the log as entry
/// 2, which is synced while entry 1 is executed. Entry 2 isn't sent any earlier, because it would
/// then hold only the first new command, and spend a whole disk sync on it.
///
/// To make batches larger still, an entry may be delayed briefly to let more commands arrive (see
/// [Linger]).
final class CommandBatcher {
  private static final int MAX_ENTRY_COMMANDS = 2048;

  /// The size limit for a batch. A single larger command gets an entry to itself.
  private static final long ENTRY_BYTES = 2 * ByteUnits.MIB;

  /// Two, so that one entry can be synced while the previous entry is executed.
  private static final int ENTRIES_IN_FLIGHT = 2;

  private static final int MAX_WAITING_COMMANDS = 65_536;
  private static final long MAX_WAITING_BYTES = 64 * ByteUnits.MIB;

  static {
    Check.that(ENTRY_BYTES <= RaftSettings.ENTRY_MAX_BYTES, "a full entry fits the log");
    Check.that(RaftSettings.ENTRY_MAX_BYTES <= MAX_WAITING_BYTES, "the largest command can wait");
    Check.that(CommandId.WINDOW < MAX_WAITING_COMMANDS, "one session leaves room for others");
    Check.that(RaftSettings.ENTRY_MAX_BYTES <= CallCodec.CALL_BYTES, "any command fits a call");
  }

  /// Appends entries to the log. An implementation must call [#entryDurable] when the entry is on
  /// disk, and [#entryEnded] once it has been executed or has definitely failed.
  interface Log {
    void append(PendingEntry entry);
  }

  private final Clock clock;
  private final Log log;

  private final Object lock = new Object();

  @GuardedBy("lock")
  private final Deque<PendingCommand> waiting = new ArrayDeque<>();

  @GuardedBy("lock")
  private long waitingBytes;

  /// The number of entries that have been sent to the log, but not yet executed or failed.
  @GuardedBy("lock")
  private int entriesInFlight;

  /// The entry that has been sent to the log but isn't durable yet, or null.
  @GuardedBy("lock")
  private @Nullable PendingEntry syncing;

  /// The id of the latest entry. Entries are numbered from 1.
  @GuardedBy("lock")
  private long lastCallId;

  /// When the latest entry was sent to the log.
  @GuardedBy("lock")
  private long sentNanos;

  /// How many commands the next entry waits for, and for how long at most.
  @GuardedBy("lock")
  private Linger linger = Linger.NONE;

  /// The timer thread that ends the next entry's delay, or null.
  @GuardedBy("lock")
  private @Nullable Thread timer;

  private volatile int format = EntryCodec.FORMAT;

  CommandBatcher(Clock clock, Log log) {
    this.clock = clock;
    this.log = log;
  }

  /// Sets the storage format in which later entries are written.
  void setFormat(int next) {
    format = next;
  }

  /// Submits a command, and returns its result once it is durable in the log and has been executed.
  ///
  /// @param timeout the maximum time to wait
  /// @param term the Raft term in which the command must be appended, or [PendingEntry#ANY_TERM]
  Object execute(CommandId id, CatalogCommand<?> command, Duration timeout, long term) {
    requireFormatSupports(command);
    byte[] encoded = EntryCodec.encode(id, command);
    if (encoded.length > RaftSettings.ENTRY_MAX_BYTES) {
      throw new MillraceException(
          ErrorCode.TOO_LARGE,
          "catalog: a command of %s bytes is larger than the limit of %s bytes: split it up"
              .formatted(encoded.length, RaftSettings.ENTRY_MAX_BYTES));
    }
    PendingCommand pending = new PendingCommand(id, command, encoded, term);
    synchronized (lock) {
      if (waiting.size() >= MAX_WAITING_COMMANDS
          || waitingBytes + encoded.length > MAX_WAITING_BYTES) {
        throw new MillraceException(
            ErrorCode.BUSY,
            "catalog: " + waiting.size() + " commands are waiting: try again later");
      }
      waiting.add(pending);
      waitingBytes += encoded.length;
    }
    send();
    try {
      return pending.await(timeout);
    } catch (MillraceException e) {
      withdraw(pending, e);
      throw e;
    }
  }

  /// Rejects a command that needs a newer storage format than the cluster uses. That can only
  /// happen while `format` is older than `EntryCodec.FORMAT`, the newest that this release knows.
  private void requireFormatSupports(CatalogCommand<?> command) {
    if (format < EntryCodec.FORMAT && format < EntryCodec.requiredFormat(command)) {
      throw new MillraceException(
          ErrorCode.UNSUPPORTED,
          "catalog: this change needs format %s, but the cluster uses format %s: upgrade all nodes, then run 'millrace upgrade finish'"
              .formatted(EntryCodec.requiredFormat(command), format));
    }
  }

  /// Removes a command from the queue if its caller gave up before it was sent, so that it is never
  /// executed.
  private void withdraw(PendingCommand pending, MillraceException why) {
    if (why.code() == ErrorCode.TIMEOUT || why.code() == ErrorCode.INTERRUPTED) {
      synchronized (lock) {
        if (waiting.remove(pending)) {
          waitingBytes -= pending.sizeBytes();
        }
      }
    }
  }

  /// Called when an entry is on disk and about to be executed.
  void entryDurable(PendingEntry entry) {
    synchronized (lock) {
      synced(entry);
    }
    send();
  }

  /// Called when an entry has been executed, or never will be.
  void entryEnded(PendingEntry entry) {
    synchronized (lock) {
      synced(entry);
      entriesInFlight--;
    }
    send();
  }

  /// Lets the next entry be sent, if `entry` is the one that was being synced. The next entry's
  /// delay is based on how long this sync took, and on the number of callers that seem active:
  /// those in this entry, and those that are waiting.
  @GuardedBy("lock")
  private void synced(PendingEntry entry) {
    if (syncing == entry) {
      syncing = null;
      linger = Linger.after(entry.count() + waiting.size(), sentNanos, Clock.system().nanoTime());
    }
  }

  private void send() {
    for (PendingEntry entry = takeNextEntry(); entry != null; entry = takeNextEntry()) {
      log.append(entry);
    }
  }

  /// Forms the next entry from the oldest waiting commands. It stops when the entry is full, or at
  /// the first command that is for a different Raft term. Returns null if no command is waiting, or
  /// if the next entry may not be sent yet.
  private @Nullable PendingEntry takeNextEntry() {
    synchronized (lock) {
      if (waiting.isEmpty()
          || syncing != null
          || entriesInFlight >= ENTRIES_IN_FLIGHT
          || delayIfNeeded()) {
        return null;
      }
      List<PendingCommand> commands = new ArrayList<>(Math.min(waiting.size(), MAX_ENTRY_COMMANDS));
      long bytes = 0;
      long term = waiting.element().term();
      while (!waiting.isEmpty()
          && waiting.element().term() == term
          && commands.size() < MAX_ENTRY_COMMANDS
          && (commands.isEmpty() || bytes + waiting.element().sizeBytes() <= ENTRY_BYTES)) {
        PendingCommand next = waiting.remove();
        bytes += next.sizeBytes();
        commands.add(next);
      }
      waitingBytes -= bytes;
      entriesInFlight++;
      int entryFormat = format;
      var entry =
          new PendingEntry(++lastCallId, EntryTime.now(clock, entryFormat), entryFormat, commands);
      syncing = entry;
      sentNanos = Clock.system().nanoTime();
      timer = null;
      return entry;
    }
  }

  /// Returns whether the next entry should wait for more commands. If so, starts the timer that
  /// ends the wait, unless it is already running.
  @GuardedBy("lock")
  private boolean delayIfNeeded() {
    boolean held = linger.shouldWait(waiting.size(), Clock.system().nanoTime());
    if (held && timer == null) {
      Duration time = Duration.ofNanos(linger.atMostNanos());
      timer = Thread.ofVirtual().name("catalog-linger").start(() -> endLinger(time));
    }
    return held;
  }

  /// Runs on the timer thread: sleeps for `after`, and then sends the delayed entry.
  private void endLinger(Duration after) {
    Waits.pause("catalog", after);
    synchronized (lock) {
      // This timer is obsolete if the entry that it was started for has been sent meanwhile.
      if (!Thread.currentThread().equals(timer)) {
        return;
      }
      linger = Linger.NONE;
    }
    send();
  }

  /// Fails all queued commands. None of them has been executed.
  void failWaiting(ErrorCode code, String message) {
    List<PendingCommand> failed;
    synchronized (lock) {
      failed = new ArrayList<>(waiting);
      waiting.clear();
      waitingBytes = 0;
    }
    failed.forEach(command -> command.fail(code, message));
  }
}
