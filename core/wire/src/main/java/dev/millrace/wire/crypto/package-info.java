/// Encryption and authentication of chunks, data keys, recovery headers and backups.
///
/// Start with `MasterKeys`, which generates and wraps a `DataKey` for each version. `ChunkCipher`
/// derives a separate key from it for each chunk, and encrypts the chunk's frames. `RecoveryCodec`
/// encrypts the header from which the catalog can be rebuilt. A chunk id must never be used for two
/// plaintexts under the same data key, because that would repeat a nonce.
@NullMarked
package dev.millrace.wire.crypto;

import org.jspecify.annotations.NullMarked;
