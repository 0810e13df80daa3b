package dev.millrace.catalog.raft;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Id128;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import dev.millrace.catalog.CatalogBackup;
import dev.millrace.catalog.CatalogConfig;
import dev.millrace.catalog.Lineage;
import dev.millrace.catalog.rocks.RocksTables;
import dev.millrace.catalog.state.CatalogCore;
import dev.millrace.catalog.state.CatalogView;
import dev.millrace.catalog.state.Queries;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.CommandId;
import dev.millrace.net.Catalog;
import dev.millrace.net.CatalogMaster;
import dev.millrace.net.CommandSender;
import dev.millrace.net.duty.DutyRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The catalog (metadata database) of a standalone node: an in-process Raft group with a single
/// member and no port. Thread-safe.
///
/// Commands are batched into *entries*, which are appended to the Raft log and then applied to
/// RocksDB *tables*. A *checkpoint* writes the tables to disk, so that older entries can be purged.
///
/// ```
/// open ──► RUNNING ──log failed──► DOWN ──space is back──► RUNNING
///             │                      │
///             │ tables damaged       └───────► CLOSED
///             └──► DOWN for good
/// ```
///
/// While it is DOWN, commands and queries fail with the reason. A housekeeping thread tries to
/// reopen it twice a second, except after damage, a bug or data in a newer format, which need an
/// operator.
///
/// A [ReplicatedCatalog] also uses this class for its local replica, with a different
/// [RaftTransport]. That instance stays DOWN after a failure, because its owner must first decide
/// whether the replica can still be trusted to vote.
public final class RaftCatalog implements Catalog, CatalogMaster, CatalogBackup {
  private static final Logger LOG = LoggerFactory.getLogger(RaftCatalog.class);
  private static final Duration HOUSEKEEPING_INTERVAL = Duration.ofMillis(500);

  /// A master flushes its tables after this many entries. After a crash it must replay the later
  /// entries, and can't become the leader until it has.
  static final int FLUSH_ENTRIES = 500;

  /// A [RaftDivision] is one running server of Apache Ratis (the Raft library), together with the
  /// catalog tables that it updates. Reopening the catalog after a failure creates a new one.
  private sealed interface State {
    record Running(RaftDivision division) implements State {}

    /// `isPermanent` is true if reopening can't help: the data is damaged, this release can't read
    /// its format (HOME_VERSION), or there is a bug.
    ///
    /// @param failed the failed server, if it still has to be closed
    record Down(@Nullable RaftDivision failed, MillraceException why) implements State {
      boolean isPermanent() {
        return why.code().kind() == ErrorCode.Kind.CORRUPT
            || why.code() == ErrorCode.HOME_VERSION
            || why.code() == ErrorCode.BUG;
      }
    }

    record Closed() implements State {}
  }

  private final CatalogConfig config;
  private final RaftTransport transport;
  private final FolderLock folderLock;
  private final FreeSpace space;
  private final CommandBatcher batcher;
  private final CommandSender sender;
  private final Thread housekeeper;

  private final Object lock = new Object();

  /// The total size of the entries that this instance has appended and executed.
  private final AtomicLong executedBytes = new AtomicLong();

  /// Replaced under the lock, but read without it.
  private volatile State state;

  private long lastCheckpointNanos;
  private long flushedIndex;

  /// Opens the catalog in the configured folder, creating it if necessary, and waits until it is
  /// ready for requests.
  ///
  /// @throws MillraceException HOME_IN_USE, HOME_VERSION, CONFIGURATION, CORRUPT_CATALOG,
  ///   CORRUPT_LOG, DISK_FULL, IO_ERROR
  public static RaftCatalog open(CatalogConfig config) {
    return open(config, _ -> {});
  }

  /// Opens the catalog, and reports progress to `progress` if startup is slow.
  public static RaftCatalog open(CatalogConfig config, Consumer<String> progress) {
    return open(config, RaftTransport.singleVoter(progress));
  }

  static RaftCatalog open(CatalogConfig config, RaftTransport transport) {
    FolderLock folderLock = FolderLock.take(config.folder());
    boolean opened = false;
    try {
      RaftCatalog catalog = new RaftCatalog(config, transport, folderLock);
      opened = true;
      return catalog;
    } finally {
      if (!opened) {
        folderLock.close();
      }
    }
  }

  private RaftCatalog(CatalogConfig config, RaftTransport transport, FolderLock folderLock) {
    this.transport = transport;
    this.config = config;
    this.folderLock = folderLock;
    this.space = new FreeSpace(config.folder(), config.freeReserveBytes(), this::unflushedBytes);
    this.space.makeRoomToStart();
    this.batcher = new CommandBatcher(config.clock(), this::append);
    this.sender = new CommandSender(this, config.clock(), config.ids());
    this.state = new State.Down(/* failed= */ null, unavailable("it is starting"));
    this.lastCheckpointNanos = config.clock().nanoTime();
    this.state = start();
    this.housekeeper =
        Thread.ofPlatform().daemon().name("catalog-maintenance").start(this::maintain);
  }

  private long unflushedBytes() {
    return state instanceof State.Running(RaftDivision division)
        ? division.machine().bytesSinceCheckpoint()
        : 0;
  }

  private State start() {
    RaftDivision division =
        RaftDivision.open(
            config, transport, batcher::entryDurable, this::onEntryResponded, this::failed);
    return new State.Running(division);
  }

  private static MillraceException unavailable(String why) {
    return new MillraceException(
        ErrorCode.UNAVAILABLE, "catalog: " + why + ": try again in a moment");
  }

  /// Converts a failure from inside Ratis into a `MillraceException`.
  static MillraceException asMillrace(Path where, @Nullable Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof MillraceException millraceFailure) {
        return millraceFailure;
      }
      // Report an I/O error if it shows a full disk or is the root cause. Any other one is only a
      // wrapper, so keep looking.
      if (!(cause instanceof ExecutionException || cause instanceof CompletionException)
          && cause instanceof IOException io
          && (CatalogFiles.isDiskFull(io) || io.getCause() == null)) {
        return CatalogFiles.failure(where, io);
      }
    }
    return new MillraceException(
        failure instanceof IOException ? ErrorCode.IO_ERROR : ErrorCode.BUG,
        "catalog " + where + ": " + failure + ": see the log",
        failure);
  }

  @Override
  public <R> R execute(CatalogCommand<R> command) {
    DutyRun.progressed();
    return sender.execute(command);
  }

  @Override
  public <R> R execute(CommandId id, CatalogCommand<R> command, Duration atMost) {
    return execute(id, command, atMost, PendingEntry.ANY_TERM);
  }

  /// @param term the term in which the command must be appended; see [PendingEntry#term]
  @SuppressWarnings("unchecked") // a command's outcome is of the type it names
  <R> R execute(CommandId id, CatalogCommand<R> command, Duration atMost, long term) {
    try {
      var _ = division(); // Fails unless the catalog is running.
      space.admit(command);
    } catch (MillraceException e) {
      throw asNonFinalFailure(e);
    }
    return (R) batcher.execute(id, command, atMost, term);
  }

  /// Converts a failure that occurred before the command was sent. An error code of kind USER is
  /// changed to `UNAVAILABLE`. The caller would otherwise take it as a final refusal of the command
  /// itself, although an earlier attempt may have been executed.
  private static MillraceException asNonFinalFailure(MillraceException why) {
    return why.code().kind() == ErrorCode.Kind.USER
        ? new MillraceException(ErrorCode.UNAVAILABLE, String.valueOf(why.getMessage()), why)
        : why;
  }

  @Override
  public <R> R query(CatalogQuery<R> query) {
    DutyRun.progressed();
    return read(view -> new Queries(view).execute(query));
  }

  /// Sets the feature format (the version of the stored data) in which later entries are written.
  void setWriteFormat(int format) {
    batcher.setFormat(format);
  }

  /// Whether the disk has enough free space for ordinary commands.
  boolean hasFreeSpace() {
    return space.hasRoom();
  }

  /// Whether this is a master's replica in a cluster, whose voters are recorded in its folder.
  private boolean inCluster() {
    return config.voters() == CatalogConfig.Voters.RECORDED;
  }

  RaftDivision division() {
    return switch (state) {
      case State.Running running -> running.division();
      case State.Down down ->
          throw new MillraceException(
              down.why().code(), String.valueOf(down.why().getMessage()), down.why());
      case State.Closed closed -> throw unavailable("it is closed");
    };
  }

  /// Appends an entry, which the batcher has assembled from commands, to the Raft log. The batcher
  /// must be told once when the entry has succeeded or failed. Several code paths can notice that,
  /// so only the one whose `unregisterPending` call returns true tells it.
  private void append(PendingEntry entry) {
    if (!(state instanceof State.Running running)) {
      entry.fail(ErrorCode.UNAVAILABLE, "catalog: it is not running: try again in a moment");
      batcher.entryEnded(entry);
      return;
    }
    RaftDivision division = running.division();
    CompletableFuture<Void> _ =
        division
            .append(entry)
            .whenComplete((done, failure) -> {
              if (failure != null && division.machine().unregisterPending(entry)) {
                // `failUndecided` returns true if a caller was still waiting. Otherwise the failure
                // isn't logged: the caller has its result, and may simply have closed the catalog.
                if (failUndecided(entry)) {
                  LOG.warn("event=catalog-entry-unanswered reason=\"{}\"", failure.toString());
                }
                batcher.entryEnded(entry);
              }
            });
  }

  /// Fails an entry whose outcome is unknown: it may or may not have reached the log.
  private static boolean failUndecided(PendingEntry entry) {
    return entry.fail(
        ErrorCode.TIMEOUT,
        "catalog: its log failed or its leader changed while the change was in progress: check whether it was made, then try again");
  }

  /// Called when an entry has been executed and has its response.
  private void onEntryResponded(PendingEntry entry) {
    if (state instanceof State.Running running
        && running.division().machine().unregisterPending(entry)) {
      space.recordWritten(entry.sizeBytes());
      executedBytes.addAndGet(entry.sizeBytes());
      batcher.entryEnded(entry);
    }
  }

  /// Called when the Raft server can't continue. It runs on one of the server's own threads, and
  /// must not block.
  private void failed(Throwable failure) {
    synchronized (lock) {
      if (state instanceof State.Running running) {
        MillraceException why = asMillrace(config.folder(), failure);
        LOG.error("event=catalog-down reason=\"{}\"", String.valueOf(why.getMessage()), failure);
        state = new State.Down(running.division(), why);
        lock.notifyAll();
      }
    }
  }

  /// The housekeeping thread's loop. It pauses between steps, unless a failed server still has to
  /// be closed.
  private void maintain() {
    while (true) {
      synchronized (lock) {
        boolean urgent =
            state instanceof State.Down(RaftDivision failed, MillraceException why)
                && failed != null;
        if (!urgent && !(state instanceof State.Closed)) {
          try {
            awaitNextHousekeeping();
          } catch (InterruptedException _) {
            return;
          }
        }
        if (state instanceof State.Closed) {
          return;
        }
      }
      try {
        step();
      } catch (RuntimeException e) {
        LOG.warn("event=catalog-housekeeping-failed reason=\"{}\"", e.toString());
      }
    }
  }

  /// Performs one round of housekeeping. The *reserve file* is a placeholder that holds disk space
  /// for emergencies. It is released when the disk is nearly full, and restored when space is back.
  private void step() {
    space.measure();
    switch (state) {
      case State.Running running -> {
        checkpointWhenDue(running.division());
        if (inCluster()) {
          // A follower can't refuse an entry for lack of space, so release the reserve file in
          // advance if space is short.
          space.makeRoomToStart();
          flushWhenDue(running.division().machine().tables());
        }
        // A standalone catalog that has only been read doesn't allocate the reserve file here.
        if (executedBytes.get() > 0 || inCluster()) {
          space.restoreReserve();
        }
      }
      case State.Down down -> recover(down);
      case State.Closed closed -> {}
    }
  }

  private void flushWhenDue(RocksTables tables) {
    long index = tables.applied().index();
    if (index - flushedIndex >= FLUSH_ENTRIES && space.hasRoom()) {
      flushedIndex = index;
      tables.flush();
    }
  }

  /// Takes a checkpoint if enough has been written, if space is running short, or if the interval
  /// has passed. It is skipped if there are no new entries, or no space for it.
  private void checkpointWhenDue(RaftDivision division) {
    long now = config.clock().nanoTime();
    long entries = division.entriesSinceCheckpoint();
    boolean due =
        division.machine().bytesSinceCheckpoint() >= config.checkpointBytes()
            || space.shouldFlushEarly()
            || now - lastCheckpointNanos >= config.checkpointInterval().toNanos();
    if (due && space.enoughForCheckpoint(division.machine().bytesSinceCheckpoint())) {
      lastCheckpointNanos = now;
      if (!space.hasRoom()) {
        // Space is short, so let the checkpoint purge even the entries that a backup still needs.
        division.machine().retainLogAfter(Long.MAX_VALUE);
      }
      if (entries > 0) {
        division.checkpoint();
      }
    }
  }

  /// Performs one step of the recovery from a failure. The first step closes the failed server, and
  /// fails the commands that were waiting for it. A later step reopens a standalone catalog, if the
  /// failure isn't permanent and there is enough space.
  private void recover(State.Down down) {
    RaftDivision failed = down.failed();
    if (failed != null) {
      failed.close();
      for (PendingEntry entry : failed.machine().pendingEntries()) {
        if (failed.machine().unregisterPending(entry)) {
          failUndecided(entry);
          batcher.entryEnded(entry);
        }
      }
      replace(down, new State.Down(/* failed= */ null, down.why()));
    } else if (!down.isPermanent() && !inCluster() && space.enoughToStart()) {
      State started = start();
      LOG.info("event=catalog-up folder={}", config.folder());
      replace(down, started);
    }
  }

  /// Waits until the state changes or the housekeeping interval has passed. The caller must hold
  /// the lock.
  private void awaitNextHousekeeping() throws InterruptedException {
    State before = state;
    var _ = Waits.until(lock, () -> !state.equals(before), HOUSEKEEPING_INTERVAL, Clock.system());
  }

  /// Moves to the state `next`, unless the state has changed meanwhile, for example because the
  /// catalog was closed. In that case, the server that `next` holds is closed instead.
  private void replace(State expected, State next) {
    synchronized (lock) {
      if (state.equals(expected)) {
        state = next;
        return;
      }
    }
    if (next instanceof State.Running running) {
      running.division().close();
    }
  }

  @Override
  public Lineage lineage() {
    return division().lineage();
  }

  /// Returns the highest id in use. New ids must sort after it, whatever the clock says.
  public Id128 lastId() {
    return read(CatalogCore::lastId);
  }

  /// Returns the latest timestamp of any entry.
  public long lastMillis() {
    return read(CatalogCore::lastMillis);
  }

  @Override
  public Checkpoint exportCheckpoint(Path folder) {
    if (division().lastApplied() <= 0) {
      // A checkpoint needs at least one log entry, so append a no-op entry.
      execute(new CatalogCommand.Touch(Optional.of("checkpoint")));
    }
    RaftDivision division = division();
    checkpoint(division);
    return division.export(folder);
  }

  @Override
  public Since entriesSince(long index, long limitBytes) {
    return division().entriesSince(index, limitBytes);
  }

  @Override
  public long executedBytes() {
    return executedBytes.get();
  }

  /// Reads the raw rows, in the same state that [#query] sees. Intended for checks and tools.
  public <R> R read(Function<CatalogView, R> reader) {
    // No read barrier is needed with a single voter: only this node acknowledges commands, and it
    // does so after executing them. With several voters, the caller needs a read barrier first.
    return division().tables().read(reader);
  }

  /// Takes a checkpoint now if anything has changed since the last checkpoint, and purges the log
  /// up to it.
  ///
  /// @throws MillraceException DISK_FULL, IO_ERROR, UNAVAILABLE
  public void checkpoint() {
    checkpoint(division());
  }

  private void checkpoint(RaftDivision division) {
    space.admitCheckpoint(division.machine().bytesSinceCheckpoint());
    division.checkpoint();
  }

  /// Reads all table files and verifies them.
  ///
  /// @throws MillraceException CORRUPT_CATALOG with the file's name
  public void verify() {
    division().tables().verify();
  }

  /// Executes the entries that are already in the log, and then stops. Queued commands fail with
  /// UNAVAILABLE.
  @Override
  public void close() {
    State last;
    synchronized (lock) {
      last = state;
      if (last instanceof State.Closed) {
        return;
      }
      state = new State.Closed();
      lock.notifyAll();
    }
    sender.close();
    batcher.failWaiting(ErrorCode.UNAVAILABLE, "catalog: it is closing: try again later");
    try {
      housekeeper.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    RaftDivision division =
        switch (last) {
          case State.Running running -> running.division();
          case State.Down down -> down.failed();
          case State.Closed closed -> null;
        };
    if (division != null) {
      division.close();
      for (PendingEntry entry : division.machine().pendingEntries()) {
        failUndecided(entry);
      }
    }
    try {
      if (reserveIsDue()) {
        space.allocateReserveAtShutdown();
      }
    } finally {
      folderLock.close();
    }
  }

  /// Whether the reserve file, which holds disk space for emergencies, must be allocated on
  /// closing. It must if the catalog has executed a command, or has released some of the file.
  private boolean reserveIsDue() {
    return executedBytes.get() > 0 || space.reserveReleased();
  }
}
