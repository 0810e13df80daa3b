package dev.millrace.wire.crypto;

import dev.millrace.base.Bytes;
import dev.millrace.base.Check;
import dev.millrace.base.Id128;
import dev.millrace.model.VersionId;
import java.util.Arrays;
import javax.crypto.SecretKey;

/// One numbered master key. The key is never used directly for encryption. Instead, each purpose
/// has its own derived key:
///
/// ```
/// check     HKDF-SHA256(key, info: "millrace check v1"), first 8 bytes: identifies the key, not secret
/// wrapping  HKDF-SHA256(key, info: "millrace wrap v1")
/// recovery  HKDF-SHA256(key, info: "millrace recovery v1" ‖ chunk id), one for each chunk
/// ```
///
/// The wrapping key encrypts the data keys of files. A recovery key encrypts a chunk's recovery
/// header. Workers have no master keys, so for those headers they get a [RecoveryKey], which is
/// limited to one job.
final class MasterKey {
  static final int CHECK_BYTES = 8;

  private final int number;
  private final byte[] value;
  private final byte[] check;
  private final SecretKey wrapping;

  MasterKey(int number, byte[] value) {
    Check.that(number > 0, "master key number %d", number);
    Check.that(value.length == Primitives.KEY_BYTES, "master key of %d bytes", value.length);
    this.number = number;
    this.value = value.clone();
    this.check =
        Arrays.copyOf(Primitives.derive(value, "millrace check v1").getEncoded(), CHECK_BYTES);
    this.wrapping = Primitives.derive(value, "millrace wrap v1");
  }

  int number() {
    return number;
  }

  /// Distinguishes this key from another one with the same number. Not secret.
  Bytes check() {
    return Bytes.copyOf(check);
  }

  byte[] raw() {
    return value;
  }

  SecretKey wrapping() {
    return wrapping;
  }

  /// Derives the key that encrypts one chunk's recovery header, which holds the metadata from which
  /// the catalog can be rebuilt. `volumeNumber` and `local` are the two halves of the chunk's id.
  SecretKey recovery(long volumeNumber, long local) {
    return Primitives.derive(value, "millrace recovery v1", volumeNumber, local);
  }

  /// Derives the key that a worker gets for one job.
  ///
  /// @param version the id of the job's result
  RecoveryKey recovery(VersionId version) {
    Id128 id = version.value();
    SecretKey key = Primitives.derive(value, "millrace version recovery v2", id.high(), id.low());
    return new RecoveryKey(
        new KeyFingerprint(number, check()), version, Bytes.copyOf(key.getEncoded()));
  }

  @Override
  public String toString() {
    return "MasterKey[" + number + "]";
  }
}
