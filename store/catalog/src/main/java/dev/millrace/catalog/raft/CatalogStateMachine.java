package dev.millrace.catalog.raft;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import dev.millrace.catalog.rocks.RocksTables;
import dev.millrace.catalog.state.CatalogCore;
import dev.millrace.catalog.state.CatalogTables.Applied;
import dev.millrace.catalog.state.EntryCodec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The catalog's state machine in Apache Ratis, the Raft library. It passes committed log entries
/// to [CatalogCore] on Ratis' single updater thread, and delivers the results to callers waiting in
/// this process. A *checkpoint* is a copy of the catalog's tables, which Ratis calls a snapshot.
///
/// The tables on disk may be ahead of the checkpoint from which Ratis replays, so entries that they
/// already contain are skipped. If applying an entry fails, this class throws, so that Ratis closes
/// the server instead of continuing with a gap.
final class CatalogStateMachine extends BaseStateMachine {
  private static final Logger LOG = LoggerFactory.getLogger(CatalogStateMachine.class);

  private final ClientId client;

  /// The folder that holds the tables.
  private final Path database;

  private final CheckpointFolder checkpoints;
  private final Consumer<PendingEntry> onDurable;

  /// Called after one of this process's entries has been applied and its callers have their
  /// results.
  private final Consumer<PendingEntry> onCompleted;

  private final Consumer<Throwable> onFailure;
  private final CompletableFuture<Void> leaderReady = new CompletableFuture<>();

  /// The entries that this process is appending, by Raft call id.
  private final ConcurrentMap<Long, PendingEntry> pending = new ConcurrentHashMap<>();

  private final AtomicLong bytesSinceCheckpoint = new AtomicLong();

  /// Ratis' log writer threads that have the same name as this server's, but belong to other
  /// servers in this process.
  private volatile Set<Thread> otherLogWriters = Set.of();

  /// This server's log writer threads, which [#close] wakes so that they stop sooner.
  private volatile Set<Thread> logWriters = Set.of();

  private final Object appliedMonitor = new Object();
  private volatile RaftTransport transport = RaftTransport.singleVoter(_ -> {});
  private volatile Runnable onApplied = () -> {};
  private volatile LongSupplier currentTerm = () -> PendingEntry.ANY_TERM;
  private volatile @Nullable Throwable failure;
  private volatile RocksTables tables;
  private CatalogCore core;

  /// The index of the last log entry in the latest checkpoint, or -1 if there is no checkpoint.
  private volatile long checkpointIndex = -1;

  /// The index that was last passed to [#retainLogAfter]. `Long.MAX_VALUE` retains no entries.
  private volatile long retainedAfterIndex = Long.MAX_VALUE;

  private volatile @Nullable Exception checkpointFailure;

  /// @param client the Raft client id under which this process appends entries
  /// @param onDurable called when one of this process's entries is committed, before it is applied
  /// @param onResponded called after such an entry has been applied and its callers have their
  ///   results
  CatalogStateMachine(
      ClientId client,
      Path database,
      RocksTables tables,
      CheckpointFolder checkpoints,
      Consumer<PendingEntry> onDurable,
      Consumer<PendingEntry> onResponded,
      Consumer<Throwable> onFailure) {
    this.client = client;
    this.database = database;
    this.tables = tables;
    this.core = new CatalogCore(tables);
    this.checkpoints = checkpoints;
    this.onDurable = onDurable;
    this.onCompleted = onResponded;
    this.onFailure = onFailure;
  }

  /// Sets the listeners for changes to the leader, the voters and the tables. Must be called before
  /// Ratis starts.
  void setListeners(RaftTransport listener, Runnable applied) {
    onApplied = applied;
    transport = listener;
  }

  /// Sets the source of the current term, and identifies the threads that write the log. Must be
  /// called after Ratis has started.
  void onServerStarted(LongSupplier term) {
    currentTerm = term;
    Set<Thread> ownWriters = new HashSet<>(logWritersOfThisName());
    ownWriters.removeAll(otherLogWriters);
    logWriters = Set.copyOf(ownWriters);
  }

  /// Returns the failure that stopped the state machine, if any.
  Optional<Throwable> failure() {
    return Optional.ofNullable(failure);
  }

  /// Waits until the entry at `index` has been applied to the tables.
  ///
  /// @return false if the wait timed out
  boolean awaitApplied(long index, Duration timeout) throws InterruptedException {
    BooleanSupplier isApplied = () -> tables.applied().index() >= index;
    synchronized (appliedMonitor) {
      return Waits.until(appliedMonitor, isApplied, timeout, Clock.system());
    }
  }

  private void signalApplied() {
    synchronized (appliedMonitor) {
      appliedMonitor.notifyAll();
    }
    onApplied.run();
  }

  RocksTables tables() {
    return tables;
  }

  /// Returns a future that completes when this server is the leader and has applied all previously
  /// committed entries.
  CompletableFuture<Void> leaderReady() {
    return leaderReady;
  }

  /// Bytes of entries executed since the last checkpoint or the start.
  long bytesSinceCheckpoint() {
    return bytesSinceCheckpoint.get();
  }

  long checkpointIndex() {
    return checkpointIndex;
  }

  /// Registers an entry that this process is appending, so that its callers get their results when
  /// it is applied.
  void registerPending(PendingEntry entry) {
    pending.put(entry.callId(), entry);
  }

  /// Unregisters an entry, and returns whether it was still registered.
  boolean unregisterPending(PendingEntry entry) {
    return pending.remove(entry.callId()) != null;
  }

  /// Returns the registered entries, whose callers are still waiting.
  List<PendingEntry> pendingEntries() {
    return List.copyOf(pending.values());
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
      throws IOException {
    super.initialize(server, group, storage);
    // This server's own log writer starts later, so any that exist now belong to other servers.
    otherLogWriters = logWritersOfThisName();
    getLifeCycle().startAndTransition(this::loadCheckpointMark, IOException.class);
  }

  /// Tells Ratis to replay the log from the latest checkpoint.
  private void loadCheckpointMark() throws IOException {
    Applied from = checkpoints.latest().map(CheckpointFolder.Found::at).orElse(Applied.NOTHING);
    checkpointIndex = from.index();
    if (from.index() >= 0) {
      setLastAppliedTermIndex(TermIndex.valueOf(from.term(), from.index()));
    }
  }

  /// Called by Ratis before it replaces the checkpoints with one that it has received from the
  /// leader.
  ///
  /// A second checkpoint can arrive while the state machine is still paused to load the first. If
  /// Ratis accepted it, Ratis would replay the log from the second checkpoint onto the tables of
  /// the first, and skip the entries in between. So if the state machine isn't running, and a
  /// received checkpoint hasn't been loaded yet, this method throws. That fails the transfer, and
  /// the leader repeats it.
  @Override
  public void pause() {
    long loadedIndex = checkpointIndex;
    if (getLifeCycleState() == LifeCycle.State.RUNNING) {
      getLifeCycle().transition(LifeCycle.State.PAUSING);
      getLifeCycle().transition(LifeCycle.State.PAUSED);
      return;
    }
    SnapshotInfo received = checkpoints.getLatestSnapshot();
    if (received != null && received.getIndex() > loadedIndex) {
      throw new MillraceException(
          ErrorCode.BUSY, "catalog: it is still loading a checkpoint: send the next one again");
    }
  }

  /// Replaces the tables with the snapshot that Ratis has just installed.
  @Override
  public void reinitialize() throws IOException {
    try {
      tables = checkpoints.replace(tables, database);
    } catch (IOException | MillraceException e) {
      stop(e);
      throw e;
    }
    LOG.info("event=catalog-checkpoint-installed index={}", tables.applied().index());
    bytesSinceCheckpoint.set(0);
    signalApplied();
    core = new CatalogCore(tables);
    loadCheckpointMark();
    if (getLifeCycleState() == LifeCycle.State.PAUSED) {
      getLifeCycle().transition(LifeCycle.State.STARTING);
      getLifeCycle().transition(LifeCycle.State.RUNNING);
    }
  }

  @Override
  public StateMachineStorage getStateMachineStorage() {
    return checkpoints;
  }

  @Override
  public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
    TransactionContext transaction = super.startTransaction(request);
    // Attach the pending entry, so that `applyTransaction` can give its callers their results. Call
    // ids are unique only within one client, so check the client first.
    if (request.getClientId().equals(client)) {
      transaction.setStateMachineContext(pending.get(request.getCallId()));
    }
    return transaction;
  }

  /// Rejects an entry that was created for an earlier term, unless it is valid in `ANY_TERM`. The
  /// term can't change during this call.
  @Override
  public TransactionContext preAppendTransaction(TransactionContext transaction)
      throws IOException {
    if (transaction.getStateMachineContext() instanceof PendingEntry localEntry
        && localEntry.term() != PendingEntry.ANY_TERM
        && localEntry.term() != currentTerm.getAsLong()) {
      throw new StateMachineException(
          "term " + localEntry.term() + " is over", /* leaderShouldStepDown= */ false);
    }
    return transaction;
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto logged = transaction.getLogEntry();
    try {
      requireNoGap(logged.getIndex());
      transport.committed(logged);
      Applied at = new Applied(logged.getTerm(), logged.getIndex());
      org.apache.ratis.thirdparty.com.google.protobuf.ByteString body =
          logged.getStateMachineLogEntry().getLogData();
      // This is null unless the entry was appended by this process, whose callers are waiting.
      PendingEntry localEntry = (PendingEntry) transaction.getStateMachineContext();
      if (localEntry != null) {
        onDurable.accept(localEntry);
      }
      List<CatalogCore.Outcome> outcomes = List.of();
      // At startup, Ratis replays all entries since the checkpoint, most of which the tables
      // already have.
      if (at.index() > tables.applied().index()) {
        outcomes =
            core.apply(
                at, localEntry == null ? EntryCodec.read(body.toByteArray()) : localEntry.entry());
      }
      bytesSinceCheckpoint.addAndGet(body.size());
      updateLastAppliedTermIndex(at.term(), at.index());
      signalApplied();
      if (localEntry != null) {
        localEntry.complete(outcomes);
        onCompleted.accept(localEntry);
      }
      return CompletableFuture.completedFuture(Message.EMPTY);
    } catch (RuntimeException | Error e) {
      failed(e, logged.getIndex());
      throw e;
    }
  }

  /// Fails if an entry has been skipped, because the tables would then differ permanently from
  /// those of the other masters. The failure causes the catalog to be reopened from its newest
  /// checkpoint.
  private void requireNoGap(long index) {
    long last = tables.applied().index();
    if (index > last + 1) {
      throw new MillraceException(
          ErrorCode.UNAVAILABLE,
          "catalog: entry %s does not follow entry %s: wait until the catalog is open again"
              .formatted(index, last));
    }
  }

  private void failed(Throwable failure, long index) {
    LOG.error(
        "event=catalog-entry-failed index={} reason=\"{}\"", index, failure.toString(), failure);
    stop(failure);
  }

  private void stop(Throwable cause) {
    failure = cause;
    leaderReady.completeExceptionally(cause);
    onFailure.accept(cause);
    transport.roleChanged();
  }

  /// Called by Ratis for a committed entry that carries no commands, such as a change of voters.
  /// The tables only record that its index has been applied.
  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    try {
      requireNoGap(index);
      transport.committed(LogEntryProto.newBuilder().setTerm(term).setIndex(index).build());
      core.skip(new Applied(term, index));
      super.notifyTermIndexUpdated(term, index);
      signalApplied();
      transport.roleChanged();
    } catch (MillraceException e) {
      failed(e, index);
      throw e;
    }
  }

  @Override
  public void notifyLeaderReady() {
    leaderReady.complete(null);
    transport.roleChanged();
  }

  @Override
  public void notifyNotLeader(Collection<TransactionContext> pending) {
    transport.roleChanged();
  }

  @Override
  public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto voters) {
    try {
      transport.votersChanged(
          LogEntryProto.newBuilder()
              .setTerm(term)
              .setIndex(index)
              .setConfigurationEntry(voters)
              .build());
    } catch (MillraceException e) {
      failed(e, index);
      throw e;
    }
  }

  @Override
  public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
    stop(cause);
  }

  /// Returns the error from the last checkpoint attempt, if it failed.
  Optional<Exception> checkpointFailure() {
    return Optional.ofNullable(checkpointFailure);
  }

  /// Asks the next checkpoint to keep the entries after `index` in the log, for a reader that still
  /// needs them. The request is ignored if `index` is older than the previous checkpoint, so a
  /// stalled reader can't make the log fill the disk.
  void retainLogAfter(long index) {
    retainedAfterIndex = index;
  }

  /// Takes a checkpoint, and returns the index up to which Ratis may purge the log.
  ///
  /// A failure is recorded instead of thrown. Ratis would only log it, and leave this caller and
  /// all later callers waiting until they time out.
  @Override
  public long takeSnapshot() {
    if (tables.applied().index() > getLastAppliedTermIndex().getIndex()) {
      // Ratis is still replaying entries that the tables already have.
      return checkpointIndex;
    }
    try {
      Applied at = checkpoints.take(tables);
      bytesSinceCheckpoint.set(0);
      // Keep the entries that a reader has asked for with `retainLogAfter`. But if the reader is
      // still behind the previous checkpoint (`checkpointIndex`), purge up to the new one.
      long retained = retainedAfterIndex;
      long purgeIndex = retained < checkpointIndex ? at.index() : Math.min(retained, at.index());
      checkpointIndex = at.index();
      checkpointFailure = null;
      LOG.info("event=catalog-checkpoint index={} term={}", at.index(), at.term());
      return purgeIndex;
    } catch (MillraceException | IOException e) {
      LOG.warn("event=catalog-checkpoint-failed reason=\"{}\"", e.toString());
      checkpointFailure = e;
      return checkpointIndex;
    }
  }

  @Override
  public void close() {
    tables.close();
    wakeIdleLogWriter();
  }

  /// Interrupts Ratis' log writer if it is idle. The writer checks for shutdown only once a second,
  /// which would delay closing. A writer that is still writing is left alone.
  private void wakeIdleLogWriter() {
    for (Thread writer : logWriters) {
      if (writer.getState() == Thread.State.TIMED_WAITING) {
        writer.interrupt();
      }
    }
  }

  /// Finds the log writer threads of all servers with this name in the process. There can be
  /// several, because tests open copies of a catalog.
  private Set<Thread> logWritersOfThisName() {
    String name = getId() + "@" + getGroupId() + "-SegmentedRaftLogWorker";
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().equals(name))
        .collect(Collectors.toUnmodifiableSet());
  }
}
