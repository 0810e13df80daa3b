package dev.millrace.net.storage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Waits;

/// Shares a chunk that this node is still receiving with the next node in its replication chain.
/// The encrypted bytes haven't been verified yet. Thread-safe.
final class IncomingChunk {
  private final byte[] buffer;

  @GuardedBy("this")
  private int arrivedBytes;

  @GuardedBy("this")
  private boolean ended;

  /// @param buffer filled from the start by the receiver, and borrowed until [#end]
  IncomingChunk(byte[] buffer) {
    this.buffer = buffer;
  }

  synchronized void setArrivedBytes(int bytes) {
    arrivedBytes = bytes;
    notifyAll();
  }

  /// Signals that the chunk has been stored or abandoned.
  synchronized void end() {
    ended = true;
    notifyAll();
  }

  /// Waits until there are bytes at `offset`, and copies as many as have arrived and fit.
  ///
  /// @return the number of bytes copied, or 0 after [#end]
  synchronized int copy(int offset, byte[] target) {
    try {
      while (!ended && arrivedBytes <= offset) {
        wait();
      }
    } catch (InterruptedException e) {
      throw Waits.interrupted("node: it is stopping: try again", e);
    }
    int count = ended ? 0 : Math.min(target.length, arrivedBytes - offset);
    System.arraycopy(buffer, offset, target, 0, count);
    return count;
  }
}
