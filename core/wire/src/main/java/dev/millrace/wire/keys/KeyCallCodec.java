package dev.millrace.wire.keys;

import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectVersion;
import dev.millrace.model.StoredVersion;
import dev.millrace.wire.catalog.RowCodec;
import dev.millrace.wire.catalog.ValueCodec;
import dev.millrace.wire.crypto.DataKey;
import dev.millrace.wire.crypto.KeyFingerprint;
import dev.millrace.wire.crypto.RecoveryKey;
import dev.millrace.wire.crypto.WorkPermit;
import dev.millrace.wire.proto.KeyMessages;
import java.util.stream.Collectors;

/// Converts the requests and responses of [KeyCalls], with which job schedulers and workers get
/// keys and job data from the leader, to and from protobuf messages.
///
/// Each file is encrypted with a *data key*, which is in turn encrypted with a *master key*. A
/// worker has no master keys, and receives just the data keys that its task needs. [ValueCodec]
/// converts simple values such as ids, and [RowCodec] converts rows of the metadata database.
final class KeyCallCodec {
  private KeyCallCodec() {}

  /// A permit proves to the leader that a worker was assigned to write one file version. Its
  /// `masterKey` is not a secret, but only the number of the key from which the proof was derived.
  static KeyMessages.Permit write(WorkPermit permit) {
    return KeyMessages.Permit.newBuilder()
        .setBucket(permit.bucket().value())
        .setVersion(ValueCodec.write(permit.version().value()))
        .setMasterKey(permit.masterKey())
        .setProof(ValueCodec.write(permit.proof()))
        .build();
  }

  /// The recovery key encrypts the chunk headers from which lost metadata can be rebuilt. `number`
  /// and `check` identify the master key that it belongs to. Each data key is sent with its
  /// encrypted form, which serves as its name.
  static KeyMessages.TaskKeys write(TaskKeys keys) {
    var message =
        KeyMessages.TaskKeys.newBuilder()
            .setPermit(write(keys.permit()))
            .setBucket(RowCodec.message(keys.bucket()))
            .setMasterNumber(keys.recovery().master().number())
            .setMasterCheck(ValueCodec.write(keys.recovery().master().check()))
            .setRecoveryKey(ValueCodec.write(keys.recovery().key()));
    keys.dataKeys()
        .forEach((name, key) ->
            message.addDataKeys(
                KeyMessages.NamedKey.newBuilder()
                    .setName(ValueCodec.write(name))
                    .setKey(ValueCodec.write(key.reveal()))));
    return message.build();
  }

  static KeyMessages.Claim write(KeyCalls.OutputClaim claim) {
    return KeyMessages.Claim.newBuilder()
        .setJob(ValueCodec.write(claim.job().value()))
        .setTask(ValueCodec.write(claim.task()))
        .setOutput(ValueCodec.write(claim.output()))
        .build();
  }

  static KeyMessages.Source write(KeyCalls.Source source) {
    StoredVersion version = source.version();
    return KeyMessages.Source.newBuilder()
        .setBucket(version.bucket().value())
        .setKey(version.key().value())
        .setVersion(RowCodec.message(version))
        .setDataKey(ValueCodec.write(source.key().reveal()))
        .build();
  }

  /// `tried` is the number of the task attempt that wrote the log, and `stored` describes the log's
  /// size, encrypted data key and location.
  static KeyMessages.WrittenLog write(KeyCalls.WrittenLog log) {
    return KeyMessages.WrittenLog.newBuilder()
        .setPermit(write(log.permit()))
        .setTask(ValueCodec.write(log.task()))
        .setTried(log.tried())
        .setStored(ValueCodec.write(log.stored()))
        .build();
  }

  static WorkPermit read(KeyMessages.Permit message) {
    return new WorkPermit(
        new BucketName(message.getBucket()),
        ValueCodec.versionId(message.getVersion()),
        message.getMasterKey(),
        ValueCodec.read(message.getProof()));
  }

  static TaskKeys read(KeyMessages.TaskKeys message) {
    WorkPermit permit = read(message.getPermit());
    KeyFingerprint master =
        new KeyFingerprint(message.getMasterNumber(), ValueCodec.read(message.getMasterCheck()));
    return new TaskKeys(
        permit,
        RowCodec.fromProto(message.getBucket()),
        new RecoveryKey(master, permit.version(), ValueCodec.read(message.getRecoveryKey())),
        message.getDataKeysList().stream()
            .collect(
                Collectors.toMap(
                    named -> ValueCodec.read(named.getName()),
                    named -> DataKey.of(named.getKey().toByteArray()))));
  }

  static KeyCalls.OutputClaim read(KeyMessages.Claim message) {
    return new KeyCalls.OutputClaim(
        ValueCodec.jobId(message.getJob()),
        ValueCodec.read(message.getTask()),
        ValueCodec.read(message.getOutput()));
  }

  static KeyCalls.Source read(KeyMessages.Source message) {
    ObjectVersion version =
        RowCodec.fromProto(
            new BucketName(message.getBucket()),
            new ObjectKey(message.getKey()),
            message.getVersion());
    return new KeyCalls.Source(
        (StoredVersion) version, DataKey.of(message.getDataKey().toByteArray()));
  }

  static KeyCalls.WrittenLog read(KeyMessages.WrittenLog message) {
    return new KeyCalls.WrittenLog(
        read(message.getPermit()),
        ValueCodec.read(message.getTask()),
        message.getTried(),
        ValueCodec.read(message.getStored()));
  }
}
