package dev.millrace.testkit;

import dev.millrace.wire.crypto.MasterKeys;
import java.security.SecureRandom;

/// Master keys that lie in no file.
public final class TestKeys {
  private TestKeys() {}

  /// A ring with one key, always the same.
  public static MasterKeys ring() {
    return MasterKeys.ofEnvironment(
        "TEST",
        "1 111402d54269a38e283e1de54f4ed94d69069c40d61747bdf318369e99f2cd98 16c73dbe866f4a0e",
        new SecureRandom());
  }
}
