package dev.millrace.wire.access;

import dev.millrace.base.Bytes;

/// Permission to access chunks on one storage node.
///
/// @param token states what is permitted, and is sent with each request
/// @param proof the key that authenticates requests made with the token, and their responses. It is
///   never sent with them
public record Grant(Bytes token, Bytes proof) {}
