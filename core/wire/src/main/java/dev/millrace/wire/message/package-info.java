/// The control messages and heartbeats that processes exchange. The layouts are little-endian C
/// structs with natural alignment, so a C program can read them with a plain `struct`.
///
/// Start with `MessageCodec`. It sends a `Message` as three frames (a `Header`, a `Call` and the
/// body), and decodes received frames into an `Envelope`, which says whether they are valid.
/// `Heartbeat`s travel separately over UDP, and are authenticated by `HeartbeatCodec`.
@NullMarked
package dev.millrace.wire.message;

import org.jspecify.annotations.NullMarked;
