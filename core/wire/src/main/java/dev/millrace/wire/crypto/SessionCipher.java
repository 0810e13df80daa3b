package dev.millrace.wire.crypto;

import dev.millrace.base.Bytes;
import dev.millrace.model.JobId;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;

/// Encrypts a job's keys for one node, using the key of that node's session with a master. The
/// balancer (job scheduler), which forwards them to the node, can neither read nor alter them.
/// Thread-safe.
///
/// ```
/// 0    nonce, random (12)
/// 12   AES-256-GCM under HKDF-SHA256(key of the session, info: "millrace job keys v1" ‖ job id)
/// end  tag (16)
/// ```
public final class SessionCipher {
  private static final int TAG_BYTES = Primitives.TAG_BITS / Byte.SIZE;

  private final byte[] sessionKey;

  /// @param sessionKey the session key that [HeartbeatSessionKey] derives
  public SessionCipher(SecretKey sessionKey) {
    this.sessionKey = sessionKey.getEncoded();
  }

  public Bytes encrypt(JobId job, byte[] plain, SecureRandom random) {
    byte[] nonce = new byte[Primitives.NONCE_BYTES];
    random.nextBytes(nonce);
    byte[] out = Arrays.copyOf(nonce, nonce.length + plain.length + TAG_BYTES);
    try {
      cipher(Cipher.ENCRYPT_MODE, job, nonce).doFinal(plain, 0, plain.length, out, nonce.length);
      return Bytes.copyOf(out);
    } catch (GeneralSecurityException e) {
      throw Primitives.cipherFailure(e);
    }
  }

  /// Decrypts the bytes, or returns empty if they were altered or were encrypted for another
  /// session or job.
  public Optional<byte[]> decrypt(JobId job, Bytes encrypted) {
    byte[] in = encrypted.toArray();
    int length = in.length - Primitives.NONCE_BYTES;
    if (length < TAG_BYTES) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          cipher(Cipher.DECRYPT_MODE, job, in).doFinal(in, Primitives.NONCE_BYTES, length));
    } catch (AEADBadTagException _) {
      return Optional.empty();
    } catch (GeneralSecurityException e) {
      throw Primitives.cipherFailure(e);
    }
  }

  private Cipher cipher(int mode, JobId job, byte[] startsWithNonce)
      throws GeneralSecurityException {
    Cipher cipher = Primitives.gcm();
    cipher.init(
        mode,
        Primitives.derive(
            sessionKey, "millrace job keys v1", job.value().high(), job.value().low()),
        new GCMParameterSpec(Primitives.TAG_BITS, startsWithNonce, 0, Primitives.NONCE_BYTES));
    return cipher;
  }
}
