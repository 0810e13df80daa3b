package dev.millrace.catalog.raft;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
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

/// Ratis' side of the catalog: hands committed entries to [CatalogCore], on Ratis' one updater
/// thread, and answers those callers that wait in this process.
///
/// The tables on disk may be ahead of the checkpoint from which Ratis counts: entries that they
/// have already are passed over. When executing fails, it throws: Ratis then closes this server
/// instead of going on after the gap.
final class CatalogStateMachine extends BaseStateMachine {
  private static final Logger LOG = LoggerFactory.getLogger(CatalogStateMachine.class);

  private final ClientId client;
  private final Path database;
  private final CheckpointFolder checkpoints;
  private final Consumer<PendingEntry> onDurable;
  private final Consumer<PendingEntry> onAnswered;
  private final Consumer<Throwable> onFailure;
  private final CompletableFuture<Void> leaderReady = new CompletableFuture<>();
  private final ConcurrentMap<Long, PendingEntry> pending = new ConcurrentHashMap<>();
  private final AtomicLong bytesSinceCheckpoint = new AtomicLong();
  private volatile Set<Thread> otherLogWriters = Set.of();
  private volatile Set<Thread> logWriters = Set.of();
  private final Object progress = new Object();
  private volatile Quorum quorum = Quorum.alone(_ -> {});
  private volatile Runnable onApplied = () -> {};
  private volatile LongSupplier currentTerm = () -> PendingEntry.ANY_TERM;
  private volatile @Nullable Throwable failure;
  private volatile RocksTables tables;
  private CatalogCore core;
  private volatile long checkpointIndex = -1;
  private volatile long retainedAfterIndex = Long.MAX_VALUE;
  private volatile @Nullable Exception checkpointFailure;

  /// @param client as whom this process appends entries
  CatalogStateMachine(
      ClientId client,
      Path database,
      RocksTables tables,
      CheckpointFolder checkpoints,
      Consumer<PendingEntry> onDurable,
      Consumer<PendingEntry> onAnswered,
      Consumer<Throwable> onFailure) {
    this.client = client;
    this.database = database;
    this.tables = tables;
    this.core = new CatalogCore(tables);
    this.checkpoints = checkpoints;
    this.onDurable = onDurable;
    this.onAnswered = onAnswered;
    this.onFailure = onFailure;
  }

  /// Sets the listeners for changes of the leader, the voters and the tables. To be called before
  /// Ratis starts.
  void reportTo(Quorum listener, Runnable applied) {
    onApplied = applied;
    quorum = listener;
  }

  /// Notes the source of the term, and the threads that write the log. Call it when Ratis has
  /// started.
  void started(LongSupplier term) {
    currentTerm = term;
    Set<Thread> own = new HashSet<>(logWritersOfThisName());
    own.removeAll(otherLogWriters);
    logWriters = Set.copyOf(own);
  }

  /// Why the state machine can't go on.
  Optional<Throwable> failure() {
    return Optional.ofNullable(failure);
  }

  /// Waits until the tables hold an entry.
  ///
  /// @return false when the time was over first
  boolean awaitApplied(long index, Duration atMost) throws InterruptedException {
    long endNanos = Clock.system().nanoTime() + atMost.toNanos();
    synchronized (progress) {
      while (tables.applied().index() < index) {
        long leftNanos = endNanos - Clock.system().nanoTime();
        if (leftNanos <= 0) {
          return false;
        }
        TimeUnit.NANOSECONDS.timedWait(progress, leftNanos);
      }
      return true;
    }
  }

  private void progressed() {
    synchronized (progress) {
      progress.notifyAll();
    }
    onApplied.run();
  }

  RocksTables tables() {
    return tables;
  }

  /// A future that is completed when this server leads and has executed all that was committed
  /// before.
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

  /// Keeps an entry until it is answered.
  void expect(PendingEntry entry) {
    pending.put(entry.callId(), entry);
  }

  /// Stops keeping an entry, and returns whether it was still kept.
  boolean release(PendingEntry entry) {
    return pending.remove(entry.callId()) != null;
  }

  /// The entries that are kept.
  List<PendingEntry> unanswered() {
    return List.copyOf(pending.values());
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
      throws IOException {
    super.initialize(server, group, storage);
    // Its own log writer begins after this.
    otherLogWriters = logWritersOfThisName();
    getLifeCycle().startAndTransition(this::loadCheckpointMark, IOException.class);
  }

  private void loadCheckpointMark() throws IOException {
    Applied from = checkpoints.latest().map(CheckpointFolder.Found::at).orElse(Applied.NOTHING);
    checkpointIndex = from.index();
    if (from.index() >= 0) {
      setLastAppliedTermIndex(TermIndex.valueOf(from.term(), from.index()));
    }
  }

  /// Ratis calls this before it replaces the checkpoints by one that it has received. It would do
  /// so while the one before is still being loaded, and then count from the newer one over the
  /// older tables. So this transfer fails, and the leader repeats it.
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

  /// Takes the tables from a snapshot that was installed.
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
    progressed();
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
    // Another client counts its calls from the same numbers.
    if (request.getClientId().equals(client)) {
      transaction.setStateMachineContext(pending.get(request.getCallId()));
    }
    return transaction;
  }

  /// Keeps an entry of an earlier term out of the log. Ratis holds its term still during this call.
  @Override
  public TransactionContext preAppendTransaction(TransactionContext transaction)
      throws IOException {
    if (transaction.getStateMachineContext() instanceof PendingEntry own
        && own.term() != PendingEntry.ANY_TERM
        && own.term() != currentTerm.getAsLong()) {
      throw new StateMachineException(
          "term " + own.term() + " is over", /* leaderShouldStepDown= */ false);
    }
    return transaction;
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto logged = transaction.getLogEntry();
    try {
      requireNoGap(logged.getIndex());
      quorum.committed(logged);
      Applied at = new Applied(logged.getTerm(), logged.getIndex());
      org.apache.ratis.thirdparty.com.google.protobuf.ByteString body =
          logged.getStateMachineLogEntry().getLogData();
      PendingEntry own = (PendingEntry) transaction.getStateMachineContext();
      if (own != null) {
        onDurable.accept(own);
      }
      List<CatalogCore.Outcome> outcomes = List.of();
      // At a start, Ratis repeats all entries since the checkpoint. The tables have most of them.
      if (at.index() > tables.applied().index()) {
        outcomes = core.apply(at, own == null ? EntryCodec.read(body.toByteArray()) : own.entry());
      }
      bytesSinceCheckpoint.addAndGet(body.size());
      updateLastAppliedTermIndex(at.term(), at.index());
      progressed();
      if (own != null) {
        own.answer(outcomes);
        onAnswered.accept(own);
      }
      return CompletableFuture.completedFuture(Message.EMPTY);
    } catch (RuntimeException | Error e) {
      failed(e, logged.getIndex());
      throw e;
    }
  }

  /// Tables that missed an entry would differ from those of the other masters for good. The failure
  /// has the catalog opened again, from its newest checkpoint.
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
    quorum.roleChanged();
  }

  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    try {
      requireNoGap(index);
      quorum.committed(LogEntryProto.newBuilder().setTerm(term).setIndex(index).build());
      core.skip(new Applied(term, index));
      super.notifyTermIndexUpdated(term, index);
      progressed();
      quorum.roleChanged();
    } catch (MillraceException e) {
      failed(e, index);
      throw e;
    }
  }

  @Override
  public void notifyLeaderReady() {
    leaderReady.complete(null);
    quorum.roleChanged();
  }

  @Override
  public void notifyNotLeader(Collection<TransactionContext> unanswered) {
    quorum.roleChanged();
  }

  @Override
  public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto voters) {
    try {
      quorum.votersChanged(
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

  /// Why the last checkpoint could not be taken.
  Optional<Exception> checkpointFailure() {
    return Optional.ofNullable(checkpointFailure);
  }

  /// Asks the next checkpoint to leave the entries after `index` in the log. It does so unless the
  /// checkpoint before it covers some of them, so a reader that has stopped can't fill the disk.
  void retainLogAfter(long index) {
    retainedAfterIndex = index;
  }

  /// Takes a checkpoint, and returns the index up to which Ratis purges the log.
  ///
  /// A failure is remembered and not thrown: Ratis would log it, and let this caller and all later
  /// ones wait until their requests time out.
  @Override
  public long takeSnapshot() {
    if (tables.applied().index() > getLastAppliedTermIndex().getIndex()) {
      // The tables are ahead: Ratis still passes over entries that they hold.
      return checkpointIndex;
    }
    try {
      Applied at = checkpoints.take(tables);
      bytesSinceCheckpoint.set(0);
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

  /// Interrupts Ratis' log writer if it is idle. It checks only once a second whether it is to
  /// stop, and closing waits for it. One that still writes is left alone.
  private void wakeIdleLogWriter() {
    for (Thread writer : logWriters) {
      if (writer.getState() == Thread.State.TIMED_WAITING) {
        writer.interrupt();
      }
    }
  }

  /// The log writers of all servers of this name in this process: tests open copies of a catalog.
  private Set<Thread> logWritersOfThisName() {
    String name = getId() + "@" + getGroupId() + "-SegmentedRaftLogWorker";
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().equals(name))
        .collect(Collectors.toUnmodifiableSet());
  }
}
