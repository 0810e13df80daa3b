package dev.millrace.balancer.schedule;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;

/// Queues the balancer's messages to workers. Messages are created under the balancer's lock and
/// sent outside it in the same order, so a worker is always told to start a task attempt before it
/// is asked to stop it. Thread-safe.
final class Outbox {
  private final Queue<Runnable> messages = new ConcurrentLinkedQueue<>();
  private final ReentrantLock sending = new ReentrantLock();

  /// Adds a message.
  ///
  /// @param delivery sends the message, and must not block
  void add(Runnable delivery) {
    messages.add(delivery);
  }

  /// Sends the queued messages, unless another thread is already doing so.
  void send() {
    while (!messages.isEmpty() && sending.tryLock()) {
      try {
        for (Runnable next = messages.poll(); next != null; next = messages.poll()) {
          next.run();
        }
      } finally {
        sending.unlock();
      }
    }
  }
}
