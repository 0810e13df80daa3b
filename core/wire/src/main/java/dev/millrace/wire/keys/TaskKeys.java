package dev.millrace.wire.keys;

import dev.millrace.model.Bucket;
import dev.millrace.model.WrappedKey;
import dev.millrace.wire.peer.Codec;
import dev.millrace.wire.proto.KeyMessages;
import dev.millrace.wire.seal.DataKey;
import dev.millrace.wire.seal.Permit;
import dev.millrace.wire.seal.RecoveryKey;
import java.util.Map;

/// The keys that a worker needs to read a task's inputs and write its output. They are held here
/// **unencrypted**.
///
/// @param bucket the output bucket
/// @param dataKeys indexed by their wrapped forms, which a worker can use only as identifiers
public record TaskKeys(
    Permit permit, Bucket bucket, RecoveryKey recovery, Map<WrappedKey, DataKey> dataKeys) {
  public static final Codec<TaskKeys> CODEC =
      Codec.of(KeyMessages.TaskKeys.parser(), KeyCallCodec::write, KeyCallCodec::read);

  public TaskKeys {
    dataKeys = Map.copyOf(dataKeys);
  }
}
