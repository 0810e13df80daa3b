package dev.millrace.wire.crypto;

import dev.millrace.base.Bytes;

/// Identifies one master key. The fingerprint is not secret.
///
/// @param check distinguishes the key from another that was prepared under the same number
public record KeyFingerprint(int number, Bytes check) {}
