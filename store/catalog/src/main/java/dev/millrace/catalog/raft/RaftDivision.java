package dev.millrace.catalog.raft;

import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import dev.millrace.catalog.CatalogBackup;
import dev.millrace.catalog.CatalogConfig;
import dev.millrace.catalog.Lineage;
import dev.millrace.catalog.rocks.RocksTables;
import dev.millrace.catalog.state.CatalogTables.Applied;
import dev.millrace.catalog.state.EntryCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.ExitUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One running server of Apache Ratis, the Raft library, together with the catalog tables that it
/// updates. (*Division* is Ratis' term for a server's membership of one Raft group.) On a
/// standalone node, [RaftCatalog] replaces it with a new instance after the log has failed.
///
/// A change to the catalog is appended to the Raft log as an *entry*. Once it is committed, the
/// state machine applies it to the tables. A *checkpoint*, which Ratis calls a snapshot, saves the
/// tables so that older entries can be purged from the log.
final class RaftDivision implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RaftDivision.class);

  private static final long CHECKPOINT_TIMEOUT_SECONDS = 600;

  private final CheckpointFolder checkpoints;
  private final CatalogStateMachine machine;

  /// Identifies this log's history. Restoring or rebuilding the catalog starts a new one.
  private final Lineage lineage;

  private final RaftGroupId group;
  private final RaftPeerId peer;
  private final ClientId client = ClientId.randomId();
  private final RaftServer server;
  private final RaftServer.Division division;

  /// Receives new entries. It is the division itself if that accepts requests, or else the server.
  private final RaftClientAsynchronousProtocol submitter;

  /// Every request to Ratis has a *call id*, under which Ratis caches the reply in case of a retry.
  /// This is the call id of the last completed entry. It is sent with each new entry, so that Ratis
  /// can evict that reply from its cache.
  private final AtomicLong lastAnsweredCallId = new AtomicLong();

  /// The call ids of checkpoint requests. They are negative, whereas those of entries are positive.
  private final AtomicLong adminCallIds = new AtomicLong(Long.MIN_VALUE);

  /// Starts a server. If it is known to be the only voter, this waits until it is the leader.
  ///
  /// @param onDurable called for each of this process's entries once it is on disk and about to be
  ///   executed
  /// @param onResponded called for each entry once its callers have their results
  /// @param onFailure called for a failure that makes this server unusable
  /// @throws MillraceException CORRUPT_CATALOG, CORRUPT_LOG, HOME_VERSION, DISK_FULL, IO_ERROR
  static RaftDivision open(
      CatalogConfig config,
      RaftTransport transport,
      Consumer<PendingEntry> onDurable,
      Consumer<PendingEntry> onResponded,
      Consumer<Throwable> onFailure) {
    FolderLayout layout = new FolderLayout(config);
    FolderLayout.Prepared prepared = layout.prepare();
    boolean opened = false;
    try {
      RaftDivision division =
          new RaftDivision(config, transport, layout, prepared, onDurable, onResponded, onFailure);
      layout.markReady(prepared);
      opened = true;
      return division;
    } finally {
      if (!opened) {
        prepared.tables().close();
      }
    }
  }

  private RaftDivision(
      CatalogConfig config,
      RaftTransport transport,
      FolderLayout layout,
      FolderLayout.Prepared prepared,
      Consumer<PendingEntry> onDurable,
      Consumer<PendingEntry> onResponded,
      Consumer<Throwable> onFailure) {
    checkpoints = layout.checkpoints();
    lineage = prepared.identity().lineage();
    machine =
        new CatalogStateMachine(
            client,
            layout.database(),
            prepared.tables(),
            checkpoints,
            onDurable,
            entry -> {
              lastAnsweredCallId.set(entry.callId());
              onResponded.accept(entry);
            },
            onFailure);
    group =
        RaftGroupId.valueOf(
            new UUID(prepared.identity().group().high(), prepared.identity().group().low()));
    machine.setListeners(transport, config.onApplied());
    RaftPeer self = transport.self(prepared.identity());
    peer = self.getId();
    boolean isSoleVoter = transport.startsAsSoleVoter(prepared.identity());
    // A sole voter starts in a group that contains only itself. Any other server starts with an
    // empty group, and learns the voters from its folder or from a leader.
    RaftServer built = null;
    boolean started = false;
    try {
      built =
          transport
              .server(RaftSettings.properties(layout.raft(), config.checkpointEntries()), prepared)
              .setServerId(peer)
              .setGroup(RaftGroup.valueOf(group, isSoleVoter ? List.of(self) : List.of()))
              .setThreadGroup(new RatisThreads())
              .setStateMachine(machine)
              .setOption(
                  prepared.logExists()
                      ? RaftStorage.StartupOption.RECOVER
                      : RaftStorage.StartupOption.FORMAT)
              .build();
      built.start();
      server = built;
      division = built.getDivision(group);
      submitter = division instanceof RaftClientAsynchronousProtocol direct ? direct : server;
      machine.onServerStarted(division.getInfo()::getCurrentTerm);
      if (isSoleVoter) {
        awaitLeadership(layout.raft(), new StartWait(transport::showProgress));
      }
      started = true;
    } catch (IOException e) {
      throw CatalogFiles.failure(layout.raft(), e);
    } catch (MillraceException e) {
      throw e;
    } catch (RuntimeException e) {
      // Ratis throws runtime exceptions when the data that it has read fails its assertions.
      throw startupError(layout.raft(), e);
    } finally {
      if (!started && built != null) {
        close(built);
      }
    }
  }

  /// Translates a runtime exception from Ratis' startup into an error that tells the user what to
  /// do. An exception that isn't recognized is taken to mean that the log is corrupt.
  ///
  /// @param raft the folder of the Raft log
  private static MillraceException startupError(Path raft, RuntimeException why) {
    Throwable first = why;
    while (first instanceof CompletionException && first.getCause() != null) {
      first = first.getCause();
    }
    if (CatalogFiles.isDiskFull(first)) {
      return RaftCatalog.asMillrace(raft, first);
    }
    // Ratis tries to exit the process when it can't open its port. Exiting is disabled, so it
    // throws this exception instead.
    if (first instanceof ExitUtils.ExitException) {
      return new MillraceException(
          ErrorCode.CONFIGURATION,
          "catalog: its Raft port can't be opened (%s): stop the program that is using it, or set cluster.raft-port"
              .formatted(first.getCause()),
          why);
    }
    if (first instanceof OutOfMemoryError) {
      return new MillraceException(
          ErrorCode.LIMIT_HIT,
          "catalog %s: no memory or no thread is left for it (%s): raise the limits of this user (ulimit -u, ulimit -v)"
              .formatted(raft, first.getMessage()),
          why);
    }
    return new MillraceException(
        ErrorCode.CORRUPT_LOG,
        "catalog log %s: Ratis can't start from it (%s): restore the catalog with 'millrace catalog restore' or 'millrace catalog rebuild'"
            .formatted(raft, first),
        why);
  }

  /// Waits until this server is the leader. Replaying the log after a crash can take arbitrarily
  /// long, so `wait` counts only the time during which there are no entries left to replay.
  private void awaitLeadership(Path raft, StartWait wait) {
    while (!leadsWithin(StartWait.STEP, raft)) {
      if (!wait.shouldKeepWaiting(
          division.getInfo().getLastAppliedIndex(),
          division.getRaftLog().getLastCommittedIndex())) {
        throw new MillraceException(
            ErrorCode.UNAVAILABLE,
            "catalog " + raft + ": startup has stalled: check the disk, and see the log");
      }
    }
  }

  private boolean leadsWithin(Duration time, Path raft) {
    try {
      machine.leaderReady().get(time.toSeconds(), TimeUnit.SECONDS);
      return true;
    } catch (InterruptedException e) {
      throw Waits.interrupted("catalog: interrupted while starting: start again", e);
    } catch (TimeoutException _) {
      return false;
    } catch (ExecutionException e) {
      throw RaftCatalog.asMillrace(raft, e.getCause());
    }
  }

  RocksTables tables() {
    return machine.tables();
  }

  RaftServer.Division raft() {
    return division;
  }

  CheckpointFolder checkpoints() {
    return checkpoints;
  }

  Lineage lineage() {
    return lineage;
  }

  CatalogStateMachine machine() {
    return machine;
  }

  /// Log entries executed since the last checkpoint.
  long entriesSinceCheckpoint() {
    return machine.getLastAppliedTermIndex().getIndex() - machine.checkpointIndex();
  }

  long lastApplied() {
    return machine.getLastAppliedTermIndex().getIndex();
  }

  /// Appends an entry. The state machine delivers the results to its callers.
  ///
  /// @return a future that fails if the entry may not have been appended
  CompletableFuture<Void> append(PendingEntry entry) {
    machine.registerPending(entry);
    RaftClientRequest request =
        RaftClientRequest.newBuilder()
            .setClientId(client)
            .setServerId(peer)
            .setGroupId(group)
            .setCallId(entry.callId())
            .setRepliedCallIds(List.of(lastAnsweredCallId.get()))
            .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(entry.encode())))
            .setType(RaftClientRequest.writeRequestType())
            .build();
    try {
      return submitter.submitClientRequestAsync(request).thenCompose(RaftDivision::outcome);
    } catch (IOException | RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  static CompletableFuture<Void> outcome(RaftClientReply reply) {
    return reply.isSuccess()
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.failedFuture(
            reply.getException() == null
                ? new IOException("Raft refused: " + reply)
                : reply.getException());
  }

  /// Takes a checkpoint now, unless nothing has been executed since the last checkpoint.
  ///
  /// @throws MillraceException DISK_FULL, IO_ERROR, INTERRUPTED
  void checkpoint() {
    try {
      outcome(askForCheckpoint()).get();
      Optional<Exception> failure = machine.checkpointFailure();
      if (failure.isPresent()) {
        throw RaftCatalog.asMillrace(Path.of("checkpoints"), failure.get());
      }
    } catch (IOException | ExecutionException e) {
      throw RaftCatalog.asMillrace(Path.of("checkpoints"), e);
    } catch (InterruptedException e) {
      throw Waits.interrupted("catalog: interrupted in a checkpoint: try again", e);
    }
  }

  /// Requests a checkpoint, and retries once after a timeout. Ratis' timer uses the wall clock, so
  /// a timeout may only mean that the clock jumped.
  private RaftClientReply askForCheckpoint() throws IOException {
    for (boolean first = true; ; first = false) {
      try {
        return server.snapshotManagement(
            SnapshotManagementRequest.newCreate(
                client,
                peer,
                group,
                adminCallIds.incrementAndGet(),
                TimeUnit.SECONDS.toMillis(CHECKPOINT_TIMEOUT_SECONDS)));
      } catch (TimeoutIOException e) {
        if (!first) {
          throw e;
        }
      }
    }
  }

  /// Copies the last checkpoint into a new folder.
  CatalogBackup.Checkpoint export(Path folder) {
    try {
      Optional<CheckpointFolder.Found> exported = checkpoints.export(folder);
      if (exported.isEmpty()) {
        throw new MillraceException(
            ErrorCode.UNAVAILABLE, "catalog: there is no checkpoint yet: try again");
      }
      List<String> files = new ArrayList<>();
      long bytes = 0;
      for (Path file : CatalogFiles.list(folder)) {
        files.add(file.getFileName().toString());
        bytes += Files.size(file);
      }
      Applied at = exported.get().at();
      return new CatalogBackup.Checkpoint(at.index(), files, bytes);
    } catch (IOException e) {
      throw CatalogFiles.failure(folder, e);
    }
  }

  /// Returns the applied log entries after `index`, for a backup, until their size reaches
  /// `limitBytes`. Ratis' own entries are skipped. The result is `Gone` if one of the entries has
  /// already been purged from the log.
  CatalogBackup.Since entriesSince(long index, long limitBytes) {
    RaftLog log = division.getRaftLog();
    long last = lastApplied();
    List<CatalogBackup.Entry> entries = new ArrayList<>();
    long bytes = 0;
    long next = index + 1;
    try {
      for (; next <= last && (entries.isEmpty() || bytes < limitBytes); next++) {
        LogEntryProto logged = log.get(next);
        if (logged == null) {
          return new CatalogBackup.Since.Gone();
        }
        if (logged.hasStateMachineLogEntry()) {
          byte[] body = logged.getStateMachineLogEntry().getLogData().toByteArray();
          entries.add(
              new CatalogBackup.Entry(
                  logged.getIndex(), EntryCodec.timeMillis(body), Bytes.copyOf(body)));
          bytes += body.length;
        }
      }
    } catch (IOException e) {
      throw CatalogFiles.failure(Path.of("raft"), e);
    }
    // Ask the next checkpoint not to purge the entries that the backup has yet to read.
    machine.retainLogAfter(next - 1);
    return new CatalogBackup.Since.Entries(entries, next - 1);
  }

  private static void close(RaftServer server) {
    try {
      server.close();
    } catch (IOException e) {
      LOG.warn("event=catalog-close-failed reason=\"{}\"", e.toString());
    }
  }

  /// Applies the entries that are already committed, and then stops the server.
  @Override
  public void close() {
    close(server);
    machine.close();
  }
}
