package dev.millrace.base;

import java.time.Duration;

/// Ways to wait, and what an interrupt does to each. The interrupt stays pending for the caller.
public final class Waits {
  private Waits() {}

  /// Something that waits.
  @FunctionalInterface
  public interface Wait {
    void await() throws InterruptedException;
  }

  /// Calls `wait` until it returns without being interrupted. This is for work that still uses
  /// something that the caller must not take away.
  public static void uninterrupted(Wait wait) {
    boolean interrupted = false;
    try {
      while (true) {
        try {
          wait.await();
          return;
        } catch (InterruptedException _) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Pauses before something is tried again.
  ///
  /// @param what begins the message of a failure
  /// @throws MillraceException INTERRUPTED
  public static void pause(String what, Duration time) {
    try {
      Thread.sleep(time); // house: nothing tells when another node is ready
    } catch (InterruptedException e) {
      throw interrupted(what + ": interrupted while waiting: try again", e);
    }
    ReadScope.expire(); // The caller expects to see what has happened meanwhile.
  }

  /// Sets the interrupt flag of the thread again, and returns INTERRUPTED for the caller to throw.
  public static MillraceException interrupted(String message, InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new MillraceException(ErrorCode.INTERRUPTED, message, cause);
  }
}
