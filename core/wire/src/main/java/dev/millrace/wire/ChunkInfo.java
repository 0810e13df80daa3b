package dev.millrace.wire;

import dev.millrace.base.Bytes;
import dev.millrace.model.ChunkId;

/// The chunk metadata that a volume can provide without the chunk's key.
///
/// @param recovery the recovery header as it was written, see [EncryptedChunk]
public record ChunkInfo(ChunkId id, int plainBytes, Bytes recovery) {}
