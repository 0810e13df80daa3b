package dev.millrace.testkit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// What was written to one key by its only writer, and what was read from it. Writes are numbered
/// from 0, and none follows one that failed. Then the history is linearizable exactly when each
/// read returns a write that had begun, and none older than what was acknowledged or read before
/// the read began. Thread-safe.
public final class KeyHistory {
  /// The number of the state before the first write.
  public static final int ABSENT = -1;

  @GuardedBy("this")
  private final List<String> digests = new ArrayList<>();

  @GuardedBy("this")
  private int newestKnown = ABSENT;

  /// Notes a write before it is sent.
  public synchronized void writing(String digest) {
    digests.add(digest);
  }

  public synchronized void acknowledged() {
    newestKnown = digests.size() - 1;
  }

  /// The oldest write that a read may return when it begins now.
  public synchronized int oldestAllowed() {
    return newestKnown;
  }

  /// Notes a read, and returns what is wrong with it.
  ///
  /// @param digest absent when the key was not found
  public synchronized Optional<String> read(int oldestAllowed, Optional<String> digest) {
    int number = digest.isPresent() ? digests.indexOf(digest.get()) : ABSENT;
    if (digest.isPresent() && number == ABSENT) {
      return Optional.of("torn: bytes that were never written");
    }
    newestKnown = Math.max(newestKnown, number);
    return number < oldestAllowed
        ? Optional.of("stale: write " + number + " was read after write " + oldestAllowed)
        : Optional.empty();
  }

  /// What is wrong with the versions that the key has at the end.
  ///
  /// @param stored their digests, oldest first
  public synchronized Optional<String> versions(List<String> stored) {
    return stored.equals(digests) || stored.equals(digests.subList(0, newestKnown + 1))
        ? Optional.empty()
        : Optional.of("lost, torn or stored twice: written " + digests + ", stored " + stored);
  }
}
