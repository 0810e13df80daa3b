package dev.millrace.wire.crypto;

import dev.millrace.base.Bytes;

/// Identifies one master key. The fingerprint is not secret.
///
/// @param number the key's number, which increases with each rotation
/// @param check a short value derived from the key, which distinguishes it from another key that
///   was generated under the same number
public record KeyFingerprint(int number, Bytes check) {}
