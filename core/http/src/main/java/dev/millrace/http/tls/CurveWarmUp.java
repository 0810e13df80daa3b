package dev.millrace.http.tls;

import java.security.SecureRandom;
import java.util.concurrent.atomic.AtomicBoolean;

/// Prepares the elliptic curve P-256 on another core, while the first TLS context is being created.
/// The JDK computes a table for this curve at its first use, which would otherwise delay the first
/// handshake noticeably in a short command.
final class CurveWarmUp {
  private static final AtomicBoolean STARTED = new AtomicBoolean();

  private CurveWarmUp() {}

  static void start() {
    if (STARTED.compareAndSet(false, true)) {
      Thread.ofPlatform()
          .daemon()
          .name("tls-warm-up")
          .start(() -> Credential.newKeyPair(new SecureRandom()));
    }
  }
}
