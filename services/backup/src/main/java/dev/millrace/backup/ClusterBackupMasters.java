package dev.millrace.backup;

import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.operation.BackupOperations.AddedTarget;
import dev.millrace.client.operation.BackupOperations.BackupTask;
import dev.millrace.client.operation.BackupOperations.OfTarget;
import dev.millrace.client.operation.BackupOperations.SnapshotList;
import dev.millrace.client.operation.RecordJson;
import dev.millrace.client.operation.SnapshotFileOperations.OfSnapshotFolder;
import dev.millrace.client.operation.SnapshotFileOperations.SnapshotFolder;
import dev.millrace.model.NodeId;
import dev.millrace.model.cluster.Liveness;
import dev.millrace.model.cluster.Member;
import dev.millrace.model.cluster.Role;
import dev.millrace.net.ClusterView;
import dev.millrace.net.Registration;
import dev.millrace.net.peer.Peers;
import dev.millrace.net.peer.Procedures;
import dev.millrace.wire.peer.Codec;
import dev.millrace.wire.peer.Procedure;
import dev.millrace.wire.peer.Service;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/// Forwards backup operations to each master in turn, starting with this node, until one can reach
/// the target. A disk can therefore be attached to any master, and a network share or bucket still
/// works while a master is down.
///
/// Folders and S3 have no common way to fence a writer. A master that freezes just before a delete
/// can later remove a pack that a newer run needs, which `verify` reports.
public final class ClusterBackupMasters implements BackupMaster {

  private static final Duration TIMEOUT = Duration.ofSeconds(50);

  private static final Procedure<Bytes, Bytes> ADD = procedure("add-backup-target");
  private static final Procedure<Bytes, Bytes> SNAPSHOTS = procedure("list-snapshots");
  private static final Procedure<Bytes, Bytes> FOLDER = procedure("list-snapshot-folder");
  private static final Procedure<Bytes, Bytes> START = procedure("start-backup-task");

  private final ClusterView view;
  private final Peers peers;

  public ClusterBackupMasters(ClusterView view, Peers peers) {
    this.view = view;
    this.peers = peers;
  }

  private static Procedure<Bytes, Bytes> procedure(String name) {
    return new Procedure<>(Service.CATALOG, name, Codec.BYTES, Codec.BYTES);
  }

  /// Lets other nodes call this master.
  public static Registration serve(BackupMaster master, Procedures procedures) {
    return Registration.of(
        procedures.serve(
            ADD,
            (_, json) ->
                json(master.add(RecordJson.read(json.toArray(), BackupMaster.Addition.class)))),
        procedures.serve(
            SNAPSHOTS,
            (_, json) -> json(master.snapshots(RecordJson.read(json.toArray(), OfTarget.class)))),
        procedures.serve(
            FOLDER,
            (_, json) ->
                json(master.folder(RecordJson.read(json.toArray(), OfSnapshotFolder.class)))),
        procedures.serve(
            START,
            (_, json) ->
                json(
                    master.start(RecordJson.read(json.toArray(), BackupMaster.Assignment.class)))));
  }

  private static Bytes json(Record value) {
    return Bytes.copyOf(RecordJson.bytes(value));
  }

  /// Adds a target. Only this node may create it if it doesn't exist yet, because its address may
  /// refer to a folder on this machine.
  @Override
  public AddedTarget add(BackupMaster.Addition addition) {
    return callFirstReachable(
        ADD,
        node -> new BackupMaster.Addition(addition.request(), node.equals(view.self())),
        AddedTarget.class);
  }

  @Override
  public SnapshotList snapshots(OfTarget target) {
    return callFirstReachable(SNAPSHOTS, _ -> target, SnapshotList.class);
  }

  @Override
  public SnapshotFolder folder(OfSnapshotFolder request) {
    return callFirstReachable(FOLDER, _ -> request, SnapshotFolder.class);
  }

  @Override
  public BackupTask start(BackupMaster.Assignment assignment) {
    return callFirstReachable(START, _ -> assignment, BackupTask.class);
  }

  /// Calls the masters until one succeeds: this node first, then the masters that are responding
  /// (`OPEN`), and then the rest. It moves on if a master is unavailable, or can't reach the target
  /// (`NO_SUCH_FILE`). If all fail, a `NO_SUCH_FILE` error is reported in preference to others.
  private <A> A callFirstReachable(
      Procedure<Bytes, Bytes> procedure, Function<NodeId, Record> request, Class<A> response) {
    List<MillraceException> failures = new ArrayList<>();
    for (Member master :
        view.map().with(Role.MASTER).stream()
            .sorted(
                Comparator.comparing((Member it) -> !it.id().equals(view.self()))
                    .thenComparing(it -> it.liveness() != Liveness.OPEN))
            .toList()) {
      try {
        return RecordJson.read(
            peers.call(master.id(), procedure, json(request.apply(master.id())), TIMEOUT).toArray(),
            response);
      } catch (MillraceException e) {
        if (e.code() != ErrorCode.NO_SUCH_FILE && e.code().kind() != ErrorCode.Kind.RETRYABLE) {
          throw e;
        }
        failures.add(e);
      }
    }
    throw failures.stream()
        .filter(it -> it.code() == ErrorCode.NO_SUCH_FILE)
        .findFirst()
        .orElseGet(failures::getFirst);
  }
}
