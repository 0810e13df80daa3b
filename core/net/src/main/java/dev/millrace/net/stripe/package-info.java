/// Erasure coding of encrypted chunks, shared by writers, readers and storage nodes.
///
/// Start with `StripeCoder`, which splits a chunk into data and parity shards, and joins any k of
/// them again. For repair, `ChunkAssembly` reads copies or shards from other nodes until it can
/// rebuild the chunk. Both work on ciphertext, so storage nodes need no keys.
@NullMarked
package dev.millrace.net.stripe;

import org.jspecify.annotations.NullMarked;
