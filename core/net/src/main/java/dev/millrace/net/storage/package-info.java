/// Network access to a storage node's chunks and volumes, over HTTP with tokens that the leader
/// issues. A *grant* is a token together with the key for signing requests that use it.
///
/// Start with `RemoteChunks`, the client, and `ChunkRoutes`, the server. A client gets a volume
/// lease and a grant from the leader's `LeaseAndTokenService`, and sends a signed `ChunkRequest`.
/// The server checks the token (`ChunkGuard`), rejects replays (`ReplayFilter`), reserves memory
/// (`DiskAdmission`), calls the disk, and signs its response. Large chunks are passed from node to
/// node by `ChunkStreams`. A request must not get a buffer before its signature is verified, and
/// disk calls must not run on virtual threads (`DiskThreads`).
@NullMarked
package dev.millrace.net.storage;

import org.jspecify.annotations.NullMarked;
