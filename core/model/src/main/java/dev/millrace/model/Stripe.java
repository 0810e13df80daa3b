package dev.millrace.model;

import dev.millrace.base.Check;
import dev.millrace.base.Limits;

/// How one chunk is cut into shards. Each data shard is a run of whole frames, so it is read
/// without decoding. The first is the longest, and the parity shards are as long as the first. In a
/// small chunk the last data shards are empty.
///
/// Example: `erasure(4,2)` cuts 10 frames into 3, 3, 3 and 1, and adds two shards of 3.
///
/// @param chunkBytes the plaintext of the whole chunk
public record Stripe(StoragePolicy.Erasure policy, int chunkBytes) {
  public Stripe {
    Check.that(chunkBytes > 0 && chunkBytes <= Limits.CHUNK_BYTES, "chunk of %d", chunkBytes);
  }

  /// The frames of the longest shard. Data shard `i` begins at `i` times as many.
  public int shardFrames() {
    return Math.ceilDiv(Math.ceilDiv(chunkBytes, Limits.FRAME_BYTES), policy.data());
  }

  /// The plaintext of a data shard, which may be 0. For a parity shard, that of the first.
  public int shardBytes(int index) {
    int full = shardFrames() * Limits.FRAME_BYTES;
    return Math.clamp(chunkBytes - (index < policy.data() ? (long) index * full : 0), 0, full);
  }
}
