package dev.millrace.wire.keys;

import dev.millrace.model.Bucket;
import dev.millrace.model.WrappedKey;
import dev.millrace.wire.crypto.DataKey;
import dev.millrace.wire.crypto.RecoveryKey;
import dev.millrace.wire.crypto.WorkPermit;
import dev.millrace.wire.peer.Codec;
import dev.millrace.wire.proto.KeyMessages;
import java.util.Map;

/// The keys that a worker needs to read a task's inputs and write its output. They are held here
/// **unencrypted**.
///
/// @param bucket the output bucket
/// @param dataKeys indexed by their wrapped forms, which a worker can use only as identifiers
public record TaskKeys(
    WorkPermit permit, Bucket bucket, RecoveryKey recovery, Map<WrappedKey, DataKey> dataKeys) {
  public static final Codec<TaskKeys> CODEC =
      Codec.of(KeyMessages.TaskKeys.parser(), KeyCallCodec::write, KeyCallCodec::read);

  public TaskKeys {
    dataKeys = Map.copyOf(dataKeys);
  }
}
