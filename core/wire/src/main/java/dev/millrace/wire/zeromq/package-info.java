/// The ZeroMQ messages between a gateway and programs written in other languages. Start with
/// `ClientRequest`, which lists what a client can ask for: to fetch or store a file, or to act as a
/// worker. `ClientCodec` decodes and validates each request, and encodes the response as Protocol
/// Buffers or JSON.
@NullMarked
package dev.millrace.wire.zeromq;

import org.jspecify.annotations.NullMarked;
