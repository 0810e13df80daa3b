package dev.millrace.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashSet;
import java.util.Set;

/// Tracks the threads that are running requests, so that a stopping server can interrupt them. A
/// thread must be interrupted only while it runs a request, because Jetty also uses these threads
/// for its selector, and treats the selector as closed after an interrupt. Thread-safe.
final class RunningRequests {
  @GuardedBy("this")
  private final Set<Thread> threads = new HashSet<>();

  /// Notes that the current thread begins a request.
  synchronized void begin() {
    threads.add(Thread.currentThread());
  }

  /// Notes that the current thread has ended its request, and clears its interrupt.
  synchronized void end() {
    threads.remove(Thread.currentThread());
    Thread.interrupted();
  }

  synchronized void interrupt() {
    threads.forEach(Thread::interrupt);
  }
}
