package dev.millrace.http.tls;

import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.util.concurrent.atomic.AtomicBoolean;

/// Prepares the elliptic curve P-256 on another core, while the first TLS context is being created.
/// The JDK computes a table for this curve at its first use, which would otherwise delay the first
/// handshake noticeably in a short command.
final class CurveWarmUp {
  private static final AtomicBoolean STARTED = new AtomicBoolean();

  private CurveWarmUp() {}

  static void start() {
    if (STARTED.compareAndSet(false, true)) {
      Thread.ofPlatform().daemon().name("tls-warm-up").start(CurveWarmUp::generateKey);
    }
  }

  private static void generateKey() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      var _ = generator.generateKeyPair();
    } catch (GeneralSecurityException _) {
      // A handshake that needs the curve reports the problem.
    }
  }
}
